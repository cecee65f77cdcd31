package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Documents;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.drop.DropAttempt;
import io.stillpoint.support.drop.DropQueue;
import io.stillpoint.support.drop.DropQueue.PendingDrop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * Removes the data of deleted tables, removed spaces and abandoned creations. The catalog records
 * the work until it is done, so any server can resume it after a crash (DROP-3). Thread-safe.
 */
public final class PendingDrops implements DropQueue {
  private static final int ENTRIES_PER_TRANSACTION = 500;

  /** How long one attempt may take before the poller turns to other tables. */
  private static final Duration TIME_SLICE = Duration.ofSeconds(2);

  private final Database database;
  private final FencedTables tables;
  private final BatchSizer deletes = new BatchSizer(ENTRIES_PER_TRANSACTION);

  public PendingDrops(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
  }

  @Override
  public List<PendingDrop> pendingDrops(Deadline deadline) {
    return database.calls().run(deadline, call -> database.read(false, deadline, this::list));
  }

  private List<PendingDrop> list(DocumentReader reader) {
    return Stream.concat(
            Catalog.list(reader).stream()
                .filter(record -> record.isDeleting() || !record.removedSpaces().isEmpty())
                .map(record -> pending(record.table().id(), record.dropAt())),
            Reservations.list(reader).stream()
                .map(reservation -> pending(reservation.table(), reservation.dropAt())))
        .toList();
  }

  private static PendingDrop pending(TableId table, long dropAt) {
    return new PendingDrop(table, dropAt - System.currentTimeMillis());
  }

  @Override
  public DropAttempt tryDrop(TableId table, Deadline deadline) {
    return database
        .calls()
        .run(
            deadline,
            call -> {
              new Reservations(database).dropIfExpired(table, deadline);
              Deadline slice = Deadline.after(TIME_SLICE);
              while (!slice.hasPassed() && !call.hasFailed()) {
                TableRecord record =
                    database.read(false, deadline, view -> Catalog.find(view, table)).orElse(null);
                if (record != null && record.isDeleting()) {
                  dropTable(record, deadline);
                  return DropAttempt.COMPLETE;
                }
                int limit = deletes.size();
                if (record == null
                    || !deletes.call(
                        limit,
                        () ->
                            database.transact(
                                deadline,
                                transaction -> deleteSomeEntries(transaction, table, limit)))) {
                  return DropAttempt.COMPLETE;
                }
              }
              return DropAttempt.INCOMPLETE;
            });
  }

  private void dropTable(TableRecord record, Deadline deadline) {
    database.drop(record.collection(), deadline);
    database.transact(
        deadline,
        transaction -> {
          Catalog.remove(transaction, record);
          return null;
        });
  }

  /** Deletes entries of one removed space. Returns false if there is no such space. */
  private boolean deleteSomeEntries(Transaction transaction, TableId table, int limit) {
    TableRecord record = Catalog.find(transaction, table).orElse(null);
    if (record == null || record.isDeleting() || record.removedSpaces().isEmpty()) {
      return false;
    }
    int space = Collections.min(record.removedSpaces());
    tables.update(transaction, record, null, List.of());
    List<BsonDocument> found =
        transaction
            .query(
                document(
                    "find",
                    record.collection(),
                    "filter",
                    EntryDocuments.inSpace(space),
                    "projection",
                    document("_id", 1),
                    "limit",
                    limit,
                    "batchSize",
                    limit))
            .documents();
    transaction.delete(record.collection(), found.stream().map(Documents::id).toList());
    if (found.isEmpty()) {
      Catalog.markSpaceEmpty(transaction, table, space);
    }
    return true;
  }
}
