package io.stillpoint.mongodb.catalog;

import com.mongodb.MongoException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.BsonDocument;

/**
 * Resolves table revisions to records, and enforces the {@link Fence} on reads and writes. Records
 * are cached; the fence detects an outdated one. Thread-safe. Use it on worker threads.
 */
public final class FencedTables {
  /** Bounds the records of tables that were deleted and never accessed again. */
  private static final int MAX_CACHED = 10_000;

  private final Database database;
  private final Map<TableId, TableRecord> cache = new ConcurrentHashMap<>();

  /** Chooses stripes. The random start keeps servers from choosing the same ones. */
  private final AtomicInteger sequence = new AtomicInteger(ThreadLocalRandom.current().nextInt());

  public FencedTables(Database database) {
    this.database = database;
  }

  /**
   * Returns a table's record at a revision. The caller must still check the fence.
   *
   * @throws StaleTableException if the catalog had to be read and the revision is not current
   */
  public TableRecord resolve(TableRevision table, Deadline deadline) {
    TableRecord cached = cache.get(table.table());
    return cached != null && cached.table().revision() == table.revision()
        ? cached
        : reload(table, deadline);
  }

  private TableRecord reload(TableRevision table, Deadline deadline) {
    TableRecord current =
        database.read(
            true,
            deadline,
            view -> {
              TableRecord record = Catalog.find(view, table.table()).orElse(null);
              CommitOutcome.Stale stale = table.fence(record == null ? null : record.table());
              if (stale != null) {
                throw new StaleTableException(stale);
              }
              if (!Fence.holds(view, record)) {
                throw new TransientException(Fence.describeMismatch(record));
              }
              return record;
            });
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(table.table(), current);
    return current;
  }

  /**
   * Checks the fence at a reader's instant. On a mismatch the read restarts, and {@link #resolve}
   * then reports the reason.
   */
  public void check(DocumentReader reader, TableRecord record) {
    if (!Fence.holds(reader, record)) {
      throw invalidate(record);
    }
  }

  /** Like {@link #check}, but fetches documents in the same round trip. */
  public Map<String, BsonDocument> find(
      DocumentReader reader, TableRecord record, Collection<String> ids) {
    Set<String> withFence = new HashSet<>(ids);
    withFence.add(Fence.READ_ID);
    Map<String, BsonDocument> found = reader.findByIds(record.collection(), withFence);
    if (!Fence.matches(found.get(Fence.READ_ID), record)) {
      throw invalidate(record);
    }
    return found;
  }

  /**
   * Passes the fence as a writer, or restarts the transaction.
   *
   * @param statements updates to run in the same round trip; each must match or insert exactly one
   *     document
   */
  public void update(Transaction transaction, TableRecord record, List<BsonDocument> statements) {
    List<BsonDocument> withFence = new ArrayList<>();
    withFence.add(Fence.pass(record, sequence.getAndIncrement()));
    withFence.addAll(statements);
    if (transaction.update(record.collection(), withFence) != withFence.size()) {
      throw invalidate(record);
    }
  }

  private MongoException invalidate(TableRecord record) {
    cache.remove(record.table().id(), record);
    return Transaction.restart("table " + record.table().name() + " is being altered");
  }
}
