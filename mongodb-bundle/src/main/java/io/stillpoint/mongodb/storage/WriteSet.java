package io.stillpoint.mongodb.storage;

import static io.stillpoint.mongodb.database.Documents.document;
import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Documents;
import io.stillpoint.mongodb.database.ShardKey;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one table that a group of batches reads and changes within one transaction.
 *
 * <p>MongoDB detects conflicts only between writes. To make commits serializable, the transaction
 * writes every key that a batch depends on, even one that it only checks: it increments a counter
 * in an existing document, and inserts and deletes an absent one.
 */
final class WriteSet {
  private final TableRecord record;

  /** The document ID of each change. */
  private final IdentityHashMap<Change, String> ids = new IdentityHashMap<>();

  /** The documents that existed when the transaction started, among those that had to be read. */
  private final Map<String, BsonDocument> stored;

  /** The result of the batches applied so far. A null value is a deletion. */
  private final Map<String, Entry> changed = new HashMap<>();

  /** The IDs of the entries that the batches depend on, and that the transaction must write. */
  private final Set<String> needed = new HashSet<>();

  /** The shard key of each entry that its ID does not place. */
  private final Map<String, BsonValue> shardKeys = new HashMap<>();

  /**
   * Reads the entries that the changes need, with a reader of the transaction. Unconditional writes
   * need none.
   */
  WriteSet(
      Transaction transaction, DocumentReader reader, TableRecord record, List<Change> changes) {
    this.record = record;
    List<Change> guarded = new ArrayList<>();
    for (Change change : changes) {
      String id = EntryDocuments.id(change.space(), change.key());
      ids.put(change, id);
      boolean placedWithOwner = ShardKey.isPlacedWithOwner(record.collection(), id);
      if (placedWithOwner) {
        shardKeys.put(id, ShardKey.valueFor(ownerId(change)));
      }
      if (record.letsOwnerGuard(change)) {
        guarded.add(change);
      } else if (readsEntry(change) || (placedWithOwner && change.kind() != Change.Kind.PUT)) {
        needed.add(id);
      }
    }
    stored = new HashMap<>(reader.findByIds(record.collection(), needed));
    readGuarded(transaction, guarded);
    // A consumer of the outbox does not know the owners.
    shardKeys.replaceAll((id, key) -> stored.getOrDefault(id, document()).get(ShardKey.FIELD, key));
  }

  /**
   * Keeps checks for absence from adding their shards to the transaction. Only a batch that changes
   * the {@linkplain Change#owner owner} can put such an entry. If this transaction writes the
   * owner, an entry that was absent after the transaction began is absent when it commits.
   */
  private void readGuarded(Transaction transaction, List<Change> checks) {
    Set<String> guarded = new HashSet<>();
    Set<String> ordinary = new HashSet<>();
    for (Change check : checks) {
      if (needed.contains(ownerId(check))) {
        guarded.add(ids.get(check));
      } else {
        ordinary.add(ids.get(check));
      }
    }
    // The owner guards only absence. An entry that exists is read in the transaction after all.
    ordinary.addAll(transaction.readerOutside().findByIds(record.collection(), guarded).keySet());
    stored.putAll(transaction.findByIds(record.collection(), ordinary));
    needed.addAll(ordinary);
  }

  private static String ownerId(Change change) {
    return EntryDocuments.id(Spaces.ITEMS, change.owner());
  }

  private static boolean readsEntry(Change change) {
    return change.wantOld() || !change.expectation().equals(Expectation.any());
  }

  /**
   * Returns the entry that a change sees, or null if it is absent or the change does not depend on
   * it.
   *
   * @throws TurnNeededException if the outcome would have to include an omitted value
   */
  @Nullable Entry current(Change change) {
    record.requireSpace(change.space());
    if (!readsEntry(change)) {
      return null;
    }
    String id = ids.get(change);
    if (changed.containsKey(id)) {
      return changed.get(id);
    }
    BsonDocument document = stored.get(id);
    if (document == null) {
      return null;
    }
    boolean omitted = EntryDocuments.omittedBytes(document) > 0;
    Entry entry =
        EntryDocuments.decode(record.collection(), document, omitted ? Fetch.KEYS : Fetch.VALUES);
    if (omitted && (change.wantOld() || !change.expectation().isMetBy(entry))) {
      throw new TurnNeededException();
    }
    return entry;
  }

  /** Applies a change in memory, so that later batches of the group see it. */
  void apply(Change change, WriteId writeId) {
    if (change.kind() != Change.Kind.CHECK) {
      changed.put(
          ids.get(change),
          change.kind() == Change.Kind.PUT
              ? new Entry(change.key(), writeId, requireNonNull(change.value()))
              : null);
    }
  }

  /** Passes the table's fence and writes the final state of each key. */
  void write(Transaction transaction, FencedTables tables) {
    // A common order means that of two conflicting transactions, usually only one has to restart.
    NavigableSet<String> written = new TreeSet<>(changed.keySet());
    written.addAll(needed);
    WriteChunks updates = new WriteChunks();
    List<String> deletes = new ArrayList<>();
    Set<String> presumed = presumedPresent();
    for (String id : written) {
      Entry entry = changed.get(id);
      if (entry != null) {
        updates.add(
            Transaction.upsert(placed(EntryDocuments.encode(id, entry))), id, entry.value());
      } else if (!stored.containsKey(id) && !presumed.contains(id)) {
        // Absent, or deleted without being read.
        addPlaceholder(updates, id);
        deletes.add(id);
      } else if (changed.containsKey(id)) {
        // A batch has deleted an entry that is known or presumed to exist.
        deletes.add(id);
      } else {
        // The entry exists, and was only read.
        updates.add(touch(id), id, Bytes.EMPTY);
      }
    }
    List<List<BsonDocument>> chunks = updates.list();
    // The first chunk, which may be empty, shares its round trip with the revision check. That
    // check prefers a fence document on the shard of the first ID.
    String firstId = written.isEmpty() ? null : written.first();
    tables.update(transaction, record, firstId, chunks.get(0));
    chunks
        .subList(1, chunks.size())
        .forEach(chunk -> transaction.update(record.collection(), chunk));
    if (transaction.delete(record.collection(), deletes) < deletes.size() && !presumed.isEmpty()) {
      // The count does not tell which entry was absent.
      WriteChunks placeholders = new WriteChunks();
      presumed.forEach(id -> addPlaceholder(placeholders, id));
      placeholders.list().forEach(chunk -> transaction.update(record.collection(), chunk));
      transaction.delete(record.collection(), List.copyOf(presumed));
    }
  }

  /** Returns the index entries to delete. They nearly always exist, so they need no placeholder. */
  private Set<String> presumedPresent() {
    Set<String> presumed = new HashSet<>();
    ids.forEach((change, id) -> {
      if (Spaces.isIndex(change.space()) && changed.containsKey(id) && changed.get(id) == null) {
        presumed.add(id);
      }
    });
    return presumed;
  }

  /** Creates a document for a delete to remove, because deleting nothing causes no conflict. */
  private void addPlaceholder(WriteChunks updates, String id) {
    updates.add(Transaction.upsert(placed(document("_id", id))), id, Bytes.EMPTY);
  }

  private BsonDocument touch(String id) {
    BsonDocument statement = EntryDocuments.touch(id);
    statement.put("q", placed(statement.getDocument("q")));
    return statement;
  }

  /**
   * Adds the shard key to a document or filter, if the transaction cannot derive it from the ID.
   */
  private BsonDocument placed(BsonDocument target) {
    BsonValue key = shardKeys.get(Documents.id(target));
    return key == null ? target : target.append(ShardKey.FIELD, key);
  }
}
