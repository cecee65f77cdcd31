package io.stillpoint.protocol.model;

/** Selects whether the error for a failed condition includes the current item. */
public enum ReturnValuesOnConditionCheckFailure {
  NONE,
  ALL_OLD
}
