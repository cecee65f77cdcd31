package io.stillpoint.api.storage;

/** A table's state in the backend. Its DynamoDB status is stored separately, in the document. */
public enum TableState {
  /** Accepts reads and writes at the current revision. */
  LIVE,
  /** Rejects reads and writes while the backend removes the data. */
  DELETING
}
