package io.stillpoint.mongodb.catalog;

import com.mongodb.MongoException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.ShardKey;
import io.stillpoint.mongodb.database.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Resolves table revisions to records, and enforces the {@link Fence} on reads and writes. Records
 * are cached; the fence detects an outdated one. Thread-safe. Use it on worker threads.
 */
public final class FencedTables {
  /** Bounds the records of tables that were deleted and never accessed again. */
  private static final int MAX_CACHED = 10_000;

  private final Database database;
  private final Placements placements;
  private final Map<TableId, TableRecord> cache = new ConcurrentHashMap<>();

  /**
   * The stripe that last refused a writer of each table. All writers try that one until it admits
   * them. If they tried others, they would crowd onto the stripes that {@link Fence#pauseWriters}
   * has not reached yet, and keep it from getting those. Correctness does not depend on this.
   */
  private final Map<TableId, String> refusingStripes = new ConcurrentHashMap<>();

  /** Chooses stripes. The random start keeps servers from choosing the same ones. */
  private final AtomicInteger sequence = new AtomicInteger(ThreadLocalRandom.current().nextInt());

  public FencedTables(Database database) {
    this.database = database;
    placements = new Placements(database);
  }

  /**
   * Returns the name of the shard that probably holds all the keys, or the empty string. Calls that
   * have the same result should share a group. Does not block.
   */
  public String commonShard(Stream<ReadKey> keys) {
    return database.isSharded()
        ? keys.map(this::shardOf)
            .reduce((a, b) -> a.equals(b) ? a : Placement.ANY_SHARD)
            .orElse(Placement.ANY_SHARD)
        : Placement.ANY_SHARD;
  }

  /**
   * Like {@link #commonShard(Stream)}, for the shard that a batch writes. Several partitions share
   * one of several shards only by chance. Such batches are too rare to fill groups of their own, so
   * they count as spanning shards.
   */
  public String commonShard(Batch batch) {
    if (!database.isSharded()) {
      return Placement.ANY_SHARD;
    }
    List<ReadKey> keys = batch.changes().stream().map(this::placingKey).toList();
    long partitions = keys.stream().map(key -> key.key().partition()).distinct().count();
    return partitions > 1 && database.shards() > 1
        ? Placement.ANY_SHARD
        : commonShard(keys.stream());
  }

  /** Returns the key of the entry whose shard a change needs. */
  private ReadKey placingKey(Change change) {
    TableRecord record = cache.get(change.table());
    boolean followsOwner =
        record != null
            && (record.letsOwnerGuard(change)
                || (isSpread(record, change.space()) && change.kind() == Change.Kind.PUT));
    return followsOwner
        ? new ReadKey(change.table(), Spaces.ITEMS, change.owner())
        : new ReadKey(change.table(), change.space(), change.key());
  }

  private String shardOf(ReadKey key) {
    TableRecord record = cache.get(key.table());
    return record == null || isSpread(record, key.space())
        ? Placement.ANY_SHARD
        : placements.of(record).shardOf(key);
  }

  private static boolean isSpread(TableRecord record, int space) {
    return space == Spaces.PENDING && ShardKey.isUsedBy(record.collection());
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
              TableRecord record =
                  Catalog.find(view, table.table())
                      .orElseThrow(() ->
                          new StaleTableException(new CommitOutcome.Stale(table.table(), 0, null)));
              CommitOutcome.Stale stale = table.fence(record.table());
              if (stale != null) {
                throw new StaleTableException(stale);
              }
              if (!Fence.holds(view, record)) {
                throw Fence.mismatch(record);
              }
              return record;
            });
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
      placements.clear();
      refusingStripes.clear();
    }
    cache.put(table.table(), current);
    return current;
  }

  /** Returns the ID of a fence document for a reader of the given document, which may be null. */
  public String fenceNear(TableRecord record, @Nullable String id) {
    return placements.of(record).readFenceNear(id);
  }

  /**
   * Checks a fence document at a reader's instant. On a mismatch the read restarts, and {@link
   * #resolve} then reports the reason.
   */
  public void check(DocumentReader reader, TableRecord record, String fenceId) {
    check(reader.findById(record.collection(), fenceId).orElse(null), record);
  }

  /** Checks a fence document that was read together with entries, and is null if missing. */
  public void check(@Nullable BsonDocument fence, TableRecord record) {
    if (!Fence.matches(fence, record)) {
      throw invalidate(record);
    }
  }

  /**
   * Passes the fence as a writer, or restarts the transaction.
   *
   * @param near the ID of a document that the transaction writes, or null
   * @param statements updates to run in the same round trip; each must match or insert exactly one
   *     document
   */
  public void update(
      Transaction transaction,
      TableRecord record,
      @Nullable String near,
      List<BsonDocument> statements) {
    if (!transaction.noteFencePassed(record.table().at())) {
      // The stripe that it holds keeps the revision, and a second one could only cause a conflict.
      if (!statements.isEmpty()) {
        transaction.update(record.collection(), statements);
      }
      return;
    }
    TableId table = record.table().id();
    String stripe = refusingStripes.get(table);
    if (stripe == null) {
      stripe = placements.of(record).stripeNear(near, sequence.getAndIncrement());
    }
    List<BsonDocument> withFence = new ArrayList<>();
    withFence.add(Fence.pass(record, stripe));
    withFence.addAll(statements);
    if (transaction.update(record.collection(), withFence) != withFence.size()) {
      refusingStripes.putIfAbsent(table, stripe);
      throw invalidate(record);
    }
    refusingStripes.remove(table, stripe);
  }

  private MongoException invalidate(TableRecord record) {
    cache.remove(record.table().id(), record);
    return Transaction.restart("table " + record.table().name() + " is being altered");
  }
}
