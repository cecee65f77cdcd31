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
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.LocalJob;
import io.stillpoint.engine.job.NextRun;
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
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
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
  private final ClockCheck clockCheck;

  /** The ranges that the current pass has yet to read; empty between passes. */
  private final Deque<KeyRange.OfPartition> remaining = new ArrayDeque<>();

  private boolean passFailed;
  private long processed;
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
      ClockCheck clockCheck) {
    this.clockCheck = clockCheck;
    this.sizers = sizers;
    this.access = access;
    this.writer = writer;
    this.target = target;
    this.ref = TableRef.of(target.name());
    this.clock = clock;
    this.historyDue = clock.after(Duration.ZERO);
    this.recentFrom = clock.instant().minus(Duration.ofHours(1)).getEpochSecond();
  }

  ExpiryTarget target() {
    return target;
  }

  /**
   * Deletes at most one batch of items.
   *
   * @param idle whether nobody writes to the table, so that it is worth finding its next expiry
   * @param job receives the progress, and the failures that do not end the step
   */
  NextRun step(TableHandle handle, boolean idle, LocalJob job) {
    TableDefinition table = handle.definition();
    BatchSizer reads = sizers.get(handle.instance(), handle.id(), "read expired", MAX_BATCH_ITEMS);
    BatchSizer deletes = sizers.get(handle.instance(), handle.id(), "expire", MAX_BATCH_ITEMS);
    long now = clock.instant().getEpochSecond();
    if (remaining.isEmpty()) {
      boolean backfilling = table.setting(TimeToLive.SETTING).orElseThrow().backfilling();
      Duration sleep = idle && !backfilling && !passFailed ? untilNextExpiry(now) : Duration.ZERO;
      if (!sleep.isZero()) {
        idlePasses = 0;
        return NextRun.caughtUp(PAUSE.delay(0), sleep);
      }
      startPass(now, backfilling);
    }
    KeyRange.OfPartition range = remaining.remove();
    long start = System.nanoTime();
    List<Entry> batch =
        limitBySize(read(range, reads, Math.min(reads.size(), deletes.size()), job));
    if (range.sorts().equals(history)) {
      long pauseNanos = HISTORY_PAUSE_FACTOR * (System.nanoTime() - start);
      historyDue = clock.after(historyDue.remaining().plusNanos(pauseNanos));
    }
    if (!batch.isEmpty()) {
      try {
        clockCheck.requirePlausible(Instant.ofEpochSecond(now));
        deletes.run(batch.size(), () -> expire(table.key(), batch, now));
      } catch (RuntimeException e) {
        passFailed = true;
        throw e;
      }
      processed += batch.size();
      job.report(new JobHandler.Work(processed, 0), 0);
      job.heartbeat();
      // The range may have more entries. Its rest waits behind the other ranges.
      Bytes last = batch.get(batch.size() - 1).key().sort();
      remaining.add(new KeyRange.OfPartition(range.partition(), range.sorts().after(last), false));
    }
    if (remaining.isEmpty() && !passFailed) {
      job.heartbeat();
    }
    return NextRun.after(remaining.isEmpty() ? PAUSE.delay(idlePasses++) : Duration.ZERO);
  }

  /** Returns how long the sweep has nothing to do, which is zero if it cannot tell. */
  private Duration untilNextExpiry(long now) {
    boolean withHistory = historyDue.hasPassed();
    long from =
        withHistory
            ? now - ExpiryIndex.MAX_AGE_SECONDS
            : Math.min(recentFrom, now - OVERLAP_SECONDS);
    long next = withHistory ? Long.MAX_VALUE : now + historyDue.remaining().toSeconds() + 1;
    try {
      for (int shard = 0; shard < ExpiryIndex.SHARDS && next > now; shard++) {
        for (Entry first : read(ExpiryIndex.range(shard, from, next), 1, true)) {
          next = ExpiryIndex.expiryOf(first);
        }
      }
    } catch (TransientException e) {
      // A pass reads the recent times apart from the history, and reports a failure.
      return Duration.ZERO;
    }
    return Duration.ofSeconds(Math.max(0, next - now));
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
    int first = ThreadLocalRandom.current().nextInt(0, ExpiryIndex.SHARDS);
    for (int i = 0; i < ExpiryIndex.SHARDS; i++) {
      remaining.add(ExpiryIndex.range((first + i) % ExpiryIndex.SHARDS, from, to));
    }
  }

  private List<Entry> read(KeyRange range, BatchSizer reads, int limit, LocalJob job) {
    try {
      // Most ranges are empty. Counted as full, they would enlarge the reads after a timeout.
      return reads.call(limit, () -> read(range, limit, false), List::size);
    } catch (TransientException e) {
      LOG.info(
          "Cannot read part of the expiry index of '{}'; a later pass will retry: {}",
          target.name(),
          e.getMessage());
      passFailed = true;
      job.reportProblem("Cannot read the expiry index: " + e.getMessage());
      return List.of();
    }
  }

  private List<Entry> read(KeyRange range, int limit, boolean consistent) {
    Deadline deadline = Deadline.after(TIMEOUT);
    return access.withTableBlocking(
        target.account(),
        ref,
        deadline,
        (table, storage) -> {
          RangeRequest request =
              new RangeRequest(
                  table.at(),
                  target.space(),
                  range,
                  limit,
                  MAX_BATCH_BYTES,
                  Fetch.VALUES,
                  consistent);
          return target.isIn(table)
              ? Stages.await(storage.range(request, deadline)).entries()
              : List.<Entry>of();
        });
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
