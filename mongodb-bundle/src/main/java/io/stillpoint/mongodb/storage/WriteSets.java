package io.stillpoint.mongodb.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.Lookups;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Evaluates batches within one transaction, with a {@link WriteSet} for each of their tables. */
final class WriteSets {
  private final Transaction transaction;
  private final FencedTables tables;
  private final Map<TableId, WriteSet> byTable = new HashMap<>();

  /** Reads the entries that the changes need, but omits values of over {@code maxValueBytes}. */
  WriteSets(
      Transaction transaction,
      FencedTables tables,
      List<TableRevision> revisions,
      List<Change> changes,
      int maxValueBytes,
      Deadline deadline) {
    this.transaction = transaction;
    this.tables = tables;
    DocumentReader reader = EntryDocuments.withValuesUpTo(maxValueBytes, transaction);
    for (TableRevision table : revisions) {
      List<Change> ofTable =
          changes.stream().filter(change -> change.table().equals(table.table())).toList();
      byTable.put(
          table.table(),
          new WriteSet(transaction, reader, tables.resolve(table, deadline), ofTable));
    }
  }

  /** See {@link WriteSet#current}. */
  @Nullable Entry current(Change change) {
    return Lookups.require(byTable, change.table()).current(change);
  }

  /** Checks a batch's expectations, and applies it in memory if they hold. */
  CommitOutcome evaluate(Batch batch) {
    CommitOutcome outcome = batch.evaluate(this::current);
    if (outcome instanceof CommitOutcome.Applied) {
      for (Change change : batch.changes()) {
        Lookups.require(byTable, change.table()).apply(change, batch.writeId());
      }
    }
    return outcome;
  }

  /** Passes each table's fence and writes the final state of each key. */
  void write() {
    byTable.values().forEach(writeSet -> writeSet.write(transaction, tables));
  }
}
