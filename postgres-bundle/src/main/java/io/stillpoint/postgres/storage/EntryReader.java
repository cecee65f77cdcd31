package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.LongLocks;
import io.stillpoint.postgres.database.LongLocks.Access;
import io.stillpoint.postgres.database.UndefinedRelationException;
import java.util.List;

/**
 * Reads entries by key. One statement reads the entries and the fences, so both come from the same
 * snapshot.
 */
final class EntryReader {
  private final Database database;

  EntryReader(Database database) {
    this.database = database;
  }

  /** Returns the query after it has run. If several calls share it, it omits large values. */
  EntryQuery read(
      List<TableRevision> tables, List<ReadKey> keys, boolean shared, Deadline deadline) {
    return readFenced(
        tables,
        session -> {
          keys.forEach(key -> requireUnlocked(key.table(), key.space()));
          EntryQuery query = EntryQuery.of(tables, keys);
          return (shared ? query.omitLargeValues() : query).run(session).requireFences();
        },
        deadline);
  }

  /**
   * Runs a read of one space, whose statement joins the fence.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if a table's revision has changed,
   *     including when the relation to read has been dropped
   */
  <T> T readFenced(TableRevision table, int space, Database.Work<T> read, Deadline deadline) {
    return readFenced(
        List.of(table),
        session -> {
          requireUnlocked(table.table(), space);
          return read.run(session);
        },
        deadline);
  }

  private <T> T readFenced(List<TableRevision> tables, Database.Work<T> read, Deadline deadline) {
    try {
      return database.read(read, deadline);
    } catch (UndefinedRelationException e) {
      for (TableRevision table : tables) {
        database.read(session -> Fence.find(session, table.table()), deadline).require(table, true);
      }
      throw new InternalException("a table has no such space: " + e.getMessage(), e);
    }
  }

  /** Runs before each attempt, so that it also ends the reads that were waiting already. */
  private void requireUnlocked(TableId table, int space) {
    LongLocks locks = database.longLocks();
    if (!locks.isEmpty()) {
      locks.requireFree(Access.READ_RELATION, Relation.of(table, space).name());
    }
  }
}
