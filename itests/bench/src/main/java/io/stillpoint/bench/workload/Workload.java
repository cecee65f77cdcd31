package io.stillpoint.bench.workload;

import java.util.Locale;

/** A kind of request that applications send. Each is an operation of wrk/dynamodb.lua. */
public enum Workload {
  PUT("PutItem, no index", 4, 5),
  GET("GetItem, consistent", 3, 2.5),
  UPDATE("UpdateItem with a condition", 4, 3),
  INDEXED("PutItem, two global indexes", 4, 3),
  HOT("ADD on one hot key", 4, 4),
  PARTITION("PutItem, one partition key", 0, 0),
  TRANSACTION("Transaction with a token", 4, 3),
  QUERY("Index Query with a filter", 5, 3),
  BATCH("BatchWriteItem of 25", 0, 0),
  ZIPFIAN("Zipfian reads and updates", 0, 0);

  private final String title;
  private final double sqliteTarget;
  private final double postgresTarget;

  Workload(String title, double sqliteTarget, double postgresTarget) {
    this.title = title;
    this.sqliteTarget = sqliteTarget;
    this.postgresTarget = postgresTarget;
  }

  public String title() {
    return title;
  }

  /** Returns the target rate as a multiple of dynoxide's, or 0 if there is none. */
  double target(Backend backend) {
    return switch (backend) {
      case SQLITE -> sqliteTarget;
      case POSTGRES -> postgresTarget;
      default -> 0;
    };
  }

  boolean writes() {
    return this != GET && this != QUERY;
  }

  boolean usesPlainTable() {
    return this != INDEXED && this != QUERY;
  }

  boolean usesIndexedTable() {
    return !usesPlainTable() || this == TRANSACTION;
  }

  /** Returns the name on the command line and in the script. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
