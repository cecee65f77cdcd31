package io.stillpoint.protocol.model;

/** The level of detail at which a response reports consumed capacity. */
public enum ReturnConsumedCapacity {
  NONE,
  TOTAL,
  INDEXES
}
