package io.stillpoint.protocol.model;

/** Selects whether a response reports the sizes of the item collections that were written. */
public enum ReturnItemCollectionMetrics {
  NONE,
  SIZE
}
