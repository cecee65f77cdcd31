package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.database.Database;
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

  List<Entry> read(List<TableRevision> tables, List<ReadKey> keys, Deadline deadline) {
    return readFenced(
        tables,
        session -> EntryQuery.of(tables, keys).run(session).requireFences().entries(),
        deadline);
  }

  /**
   * Runs a read whose statement joins the fence.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if a table's revision has changed,
   *     including when the relation to read has been dropped
   */
  <T> T readFenced(List<TableRevision> tables, Database.Work<T> read, Deadline deadline) {
    try {
      return database.read(read, deadline);
    } catch (UndefinedRelationException e) {
      for (TableRevision table : tables) {
        database.read(session -> Fence.find(session, table.table()), deadline).require(table, true);
      }
      throw new InternalException("a table has no such space: " + e.getMessage(), e);
    }
  }
}
