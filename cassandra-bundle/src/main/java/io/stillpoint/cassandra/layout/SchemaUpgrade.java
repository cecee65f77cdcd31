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

  /** Returns whether a table is ready for direct writes, and otherwise requests its upgrade. */
  public boolean isReadyElseRequest(String table) {
    if (!Schema.keepsTombstones(table)) {
      return false;
    }
    boolean ready = database.hasColumn(table, Schema.RECEIPTS);
    if (!ready) {
      requested.add(table);
    }
    return ready;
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
