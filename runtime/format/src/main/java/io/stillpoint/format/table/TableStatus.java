package io.stillpoint.format.table;

/** The DynamoDB table statuses that Stillpoint uses. */
public enum TableStatus {
  CREATING,
  ACTIVE,
  UPDATING,
  DELETING
}
