package io.stillpoint.cassandra.layout;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Database;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds the columns for direct writes to CQL tables that an earlier version created. It does so in
 * the background and on demand, so an instance opens without waiting for DDL. Thread-safe.
 */
public final class SchemaUpgrade {
  private final Database database;
  private final Set<String> requested = ConcurrentHashMap.newKeySet();

  public SchemaUpgrade(Database database) {
    this.database = database;
  }

  /** Returns whether a table can take direct writes now. Does not block. */
  public boolean isReady(String table) {
    return Schema.keepsTombstones(table) && database.hasColumn(table, Schema.RECEIPTS);
  }

  /** Requests a table's upgrade. Ignores those of queues and tokens, which always take locks. */
  public void request(String table) {
    if (Schema.keepsTombstones(table)) {
      requested.add(table);
    }
  }

  /**
   * Upgrades one table, if any was requested. After a failure, the next write requests it again.
   */
  public void upgradeNext(Deadline deadline) {
    requested.stream()
        .findAny()
        .ifPresent(
            table -> {
              requested.remove(table);
              Schema.addDirectWriteColumns(database, table, deadline);
            });
  }
}
