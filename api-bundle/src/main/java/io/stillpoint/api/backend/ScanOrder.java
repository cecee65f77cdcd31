package io.stillpoint.api.backend;

/** The order in which a scan of a whole space returns entries. */
public enum ScanOrder {
  /** By partition key, then by sort key. */
  KEY,
  /** By the database's own hash of the partition key, then by sort key. */
  TOKEN
}
