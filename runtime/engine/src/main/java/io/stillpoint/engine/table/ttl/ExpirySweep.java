package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.engine.backend.BatchSizers;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.item.write.ExpireAction;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.ItemWriter;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a table's expired items in repeated passes over the due part of its {@link ExpiryIndex}.
 *
 * <p>Each pass reads the <em>recent</em> expiry times, from shortly before the previous pass until
 * now. A client can also write an item that expired long ago, so some passes also read the
 * <em>history</em>: all earlier times, back to DynamoDB's limit of five years. That is slow on a
 * backend that must skip the tombstones of deleted entries. The longer it takes, the less often the
 * sweep does it. Not thread-safe.
 */
final class ExpirySweep {
  private static final Logger LOG = LoggerFactory.getLogger(ExpirySweep.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The pause between passes, which grows while they find nothing to delete. */
  private static final Backoff PAUSE = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(10));

  /** How far the recent times of a pass reach back before the start of the previous pass. */
  private static final long OVERLAP_SECONDS = 60;

  /** A read of the history postpones the next one by this multiple of its duration. */
  private static final int HISTORY_PAUSE_FACTOR = 20;

  private static final int MAX_BATCH_ITEMS = 100;
  private static final long MAX_BATCH_BYTES = 2L << 20;

  private final TableAccess access;
  private final ItemWriter writer;
  private final BatchSizers sizers;
  private final ExpiryTarget target;
  private final TableRef ref;
  private final EngineClock clock;

  /** The ranges that the current pass has yet to read; empty between passes. */
  private final Deque<KeyRange.OfPartition> remaining = new ArrayDeque<>();

  private boolean passFailed;
  private volatile Bytes position;
  private volatile String problem = "";
  private final AtomicLong processed = new AtomicLong();
  private int idlePasses;

  /** The epoch second at which the recent times of the next pass begin. */
  private long recentFrom;

  /** Once this has passed, the next pass includes the history. */
  private Countdown historyDue;

  /**
   * The times of the history, which are the same in every shard. Reading them postpones {@link
   * #historyDue}. Null before the first pass, and while the index is being backfilled.
   */
  private @Nullable SortRange history;

  ExpirySweep(
      TableAccess access,
      ItemWriter writer,
      BatchSizers sizers,
      ExpiryTarget target,
      EngineClock clock,
      Bytes position) {
    this.sizers = sizers;
    this.position = position;
    this.access = access;
    this.writer = writer;
    this.target = target;
    this.ref = TableRef.of(target.name());
    this.clock = clock;
    this.historyDue = clock.after(Duration.ZERO);
    this.recentFrom = clock.instant().minus(Duration.ofHours(1)).getEpochSecond();
  }

  /** Returns a value that changes with each deleted batch and each complete pass. Thread-safe. */
  Bytes position() {
    return position;
  }

  /** Returns why a read has failed since the position last changed, or empty. Thread-safe. */
  String problem() {
    return problem;
  }

  /** Returns the number of due entries that this sweep has processed. Thread-safe. */
  long processed() {
    return processed.get();
  }

  private void advance() {
    problem = "";
    position = Bytes.utf8(UUID.randomUUID().toString());
  }

  /** Deletes at most one batch of items, and returns the time to wait before the next step. */
  Duration step(TableHandle handle) {
    TableDefinition table = handle.definition();
    BatchSizer reads = sizers.get(handle.instance(), handle.id(), "read expired", MAX_BATCH_ITEMS);
    BatchSizer deletes = sizers.get(handle.instance(), handle.id(), "expire", MAX_BATCH_ITEMS);
    long now = clock.instant().getEpochSecond();
    if (remaining.isEmpty()) {
      startPass(now, table.setting(TimeToLive.SETTING).orElseThrow().backfilling());
    }
    KeyRange.OfPartition range = remaining.remove();
    long start = System.nanoTime();
    List<Entry> batch = limitBySize(read(range, reads, Math.min(reads.size(), deletes.size())));
    if (range.sorts().equals(history)) {
      long pauseNanos = HISTORY_PAUSE_FACTOR * (System.nanoTime() - start);
      historyDue = clock.after(historyDue.remaining().plusNanos(pauseNanos));
    }
    if (!batch.isEmpty()) {
      deletes.run(batch.size(), () -> expire(table.key(), batch, now));
      processed.addAndGet(batch.size());
      advance();
      // The range may have more entries. Its rest waits behind the other ranges.
      Bytes last = batch.get(batch.size() - 1).key().sort();
      remaining.add(new KeyRange.OfPartition(range.partition(), range.sorts().after(last), false));
    }
    if (remaining.isEmpty() && !passFailed) {
      advance();
    }
    return remaining.isEmpty() ? PAUSE.delay(idlePasses++) : Duration.ZERO;
  }

  private void startPass(long now, boolean backfilling) {
    passFailed = false;
    // The clock may have been set back.
    long from = Math.min(recentFrom, now - OVERLAP_SECONDS);
    addRanges(from, now + 1);
    if (historyDue.hasPassed()) {
      addRanges(now - ExpiryIndex.MAX_AGE_SECONDS, from);
      // A backfill keeps adding older times, so the next pass must read them again.
      history = backfilling ? null : remaining.getLast().sorts();
    }
    recentFrom = now - OVERLAP_SECONDS;
  }

  private void addRanges(long from, long to) {
    for (int shard = 0; shard < ExpiryIndex.SHARDS; shard++) {
      remaining.add(ExpiryIndex.range(shard, from, to));
    }
  }

  private List<Entry> read(KeyRange range, BatchSizer reads, int limit) {
    Deadline deadline = Deadline.after(TIMEOUT);
    try {
      return reads.call(
          limit,
          () ->
              access.withTableBlocking(
                  target.account(),
                  ref,
                  deadline,
                  (table, storage) ->
                      target.isIn(table)
                          ? Stages.await(storage.range(request(table, range, limit), deadline))
                              .entries()
                          : List.<Entry>of()));
    } catch (TransientException e) {
      LOG.info(
          "Cannot read part of the expiry index of '{}'; a later pass will retry: {}",
          target.name(),
          e.getMessage());
      passFailed = true;
      problem = "Cannot read the expiry index: " + e.getMessage();
      return List.of();
    }
  }

  private RangeRequest request(TableHandle table, KeyRange range, int limit) {
    return new RangeRequest(
        table.at(), target.space(), range, limit, MAX_BATCH_BYTES, Fetch.VALUES, false);
  }

  private static List<Entry> limitBySize(List<Entry> entries) {
    int count = 0;
    for (long bytes = 0; count < entries.size() && bytes < MAX_BATCH_BYTES; count++) {
      bytes += ExpiryIndex.sizeBound(entries.get(count));
    }
    return entries.subList(0, count);
  }

  private void expire(KeySchema schema, List<Entry> entries, long now) {
    // A page that is not a snapshot can hold both the old and the new entry of an item.
    List<ItemAction> actions =
        entries.stream()
            .map(ExpiryIndex::itemKey)
            .distinct()
            .<ItemAction>map(key -> new ExpireAction(ItemEntry.keyAttributes(schema, key), now))
            .toList();
    Stages.await(
        writer.writeBatch(
            target.account(),
            List.of(new ItemWriter.TableBatch(ref, actions)),
            false,
            Deadline.after(TIMEOUT)));

    idlePasses = 0;
  }
}
