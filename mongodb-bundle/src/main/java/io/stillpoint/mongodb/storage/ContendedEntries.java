package io.stillpoint.mongodb.storage;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;

/**
 * Finds the entries that other servers keep writing, and lets transactions write those first.
 *
 * <p>MongoDB fails a transaction if another has changed a document between the transaction's start
 * and its write of that document. A large transaction would therefore always lose to another
 * server's quick updates. The error does not name the document, so this class compares the
 * documents between attempts. Isolation does not depend on it. Thread-safe.
 */
final class ContendedEntries {
  private static final Duration MEMORY = Duration.ofSeconds(10);
  private static final int MAX_REMEMBERED = 1_000;

  /** Keeps the writes of contended entries within one command. */
  private static final int MAX_TOUCHED = 100;

  private final Database database;
  private final FencedTables tables;

  /** When to forget each contended entry. */
  private final Map<ReadKey, Deadline> contended = new ConcurrentHashMap<>();

  ContendedEntries(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
  }

  /** Returns the tracker for all attempts at one transaction. */
  Tracker track(List<TableRevision> revisions, List<Change> changes) {
    return new Tracker(revisions, changes);
  }

  private boolean isContended(ReadKey key) {
    Deadline forgotten = contended.get(key);
    return forgotten != null && !forgotten.hasPassed();
  }

  private void remember(ReadKey key) {
    if (contended.size() >= MAX_REMEMBERED) {
      contended.clear();
    }
    contended.put(key, Deadline.after(MEMORY));
  }

  /** Follows the entries of one transaction through its attempts. Not thread-safe. */
  final class Tracker {
    private final List<TableRevision> revisions;

    /** Omits derived entries, whose writers contend for the owners as well. */
    private final List<ReadKey> keys;

    private final Map<ReadKey, BsonDocument> seen = new HashMap<>();
    private boolean restarted;

    private Tracker(List<TableRevision> revisions, List<Change> changes) {
      this.revisions = revisions;
      keys =
          changes.stream()
              .filter(change -> !Spaces.isDerived(change.space()))
              .map(change -> new ReadKey(change.table(), change.space(), change.key()))
              .toList();
    }

    /** Keeps other writers from the contended entries. Call this first in each attempt. */
    void writeContended(Transaction transaction, Deadline deadline) {
      if (restarted) {
        revisions.forEach(table -> compare(table, deadline));
      }
      restarted = true;
      for (TableRevision table : revisions) {
        List<BsonDocument> touches =
            keysOf(table).stream()
                .filter(ContendedEntries.this::isContended)
                .limit(MAX_TOUCHED)
                .map(key -> EntryDocuments.touch(id(key)))
                .toList();
        if (!touches.isEmpty()) {
          transaction.update(tables.resolve(table, deadline).collection(), touches);
        }
      }
    }

    /** Remembers the entries that have changed since the previous comparison. */
    private void compare(TableRevision table, Deadline deadline) {
      String collection = tables.resolve(table, deadline).collection();
      List<ReadKey> ofTable = keysOf(table);
      List<String> ids = ofTable.stream().map(ContendedEntries::id).toList();
      Map<String, BsonDocument> found =
          database.read(
              false,
              deadline,
              view -> EntryDocuments.withoutValues(view).findByIds(collection, ids));
      for (ReadKey key : ofTable) {
        BsonDocument current = found.getOrDefault(id(key), new BsonDocument());
        BsonDocument earlier = seen.put(key, current);
        if (earlier != null && !earlier.equals(current)) {
          remember(key);
        }
      }
    }

    private List<ReadKey> keysOf(TableRevision table) {
      return keys.stream().filter(key -> key.table().equals(table.table())).toList();
    }
  }

  private static String id(ReadKey key) {
    return EntryDocuments.id(key.space(), key.key());
  }
}
