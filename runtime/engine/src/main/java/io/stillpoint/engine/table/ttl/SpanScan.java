package io.stillpoint.engine.table.ttl;

import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One visit to a span of times in every shard of the expiry index: what is left, and what it has
 * cost. Not thread-safe.
 */
final class SpanScan {
  /** Stands for the time of a read that has failed. */
  private static final Duration ENDLESS = Duration.ofDays(1);

  /**
   * What is left of one shard.
   *
   * @param reached the expiry time of the last deleted item; empty before the first read
   */
  record Part(int shard, KeyRange.OfPartition range, OptionalLong reached) {}

  private final TimeSpan span;
  private final Deque<Part> remaining = new ArrayDeque<>();

  /** The slowest read of each shard. Any page may be the one that skips the deleted entries. */
  private final Duration[] readTimes = new Duration[ExpiryIndex.SHARDS];

  private int failedReads;
  private long deleted;
  private boolean hadBacklog;
  private long oldestUndeleted = Long.MAX_VALUE;

  SpanScan(TimeSpan span) {
    this.span = span;
    Arrays.fill(readTimes, Duration.ZERO);
    int first = ThreadLocalRandom.current().nextInt(0, ExpiryIndex.SHARDS);
    for (int i = 0; i < ExpiryIndex.SHARDS; i++) {
      int shard = (first + i) % ExpiryIndex.SHARDS;
      remaining.add(
          new Part(shard, ExpiryIndex.range(shard, span.from(), span.to()), OptionalLong.empty()));
    }
  }

  /** Returns the parts whose turn it is. Each remains until its outcome is recorded. */
  List<Part> next(int max) {
    return remaining.stream().limit(max).toList();
  }

  /** Takes the outcome of a batch. What has failed is left to a later scan. */
  void record(Part part, ExpiredItems.Outcome outcome) {
    remaining.remove(part);
    if (outcome instanceof ExpiredItems.Deleted batch) {
      recordRead(part, batch.readTime());
      List<Entry> entries = batch.page().entries();
      deleted += entries.size();
      if (batch.page().more() && !entries.isEmpty()) {
        continueAfter(part, entries.getLast().key());
      }
    } else if (outcome instanceof ExpiredItems.ReadFailed failed) {
      recordRead(part, failed.readTime());
      failedReads++;
      if (failed.cause() instanceof DamagedEntryException damaged) {
        continueAfter(part, damaged.address().key());
      }
    } else if (outcome instanceof ExpiredItems.DeleteFailed failed) {
      List<Entry> entries = failed.page().entries();
      oldestUndeleted = Math.min(oldestUndeleted, ExpiryIndex.expiryOf(entries.get(0).key()));
      // Every pass returns to this batch, so one damaged item must not hold up the later ones.
      if (failed.page().more()) {
        continueAfter(part, entries.getLast().key());
      }
    }
  }

  private void recordRead(Part part, Duration time) {
    readTimes[part.shard()] = Collections.max(List.of(readTimes[part.shard()], time));
  }

  private void continueAfter(Part part, EntryKey last) {
    hadBacklog = true;
    SortRange rest = part.range().sorts().after(last.sort());
    remaining.add(
        new Part(
            part.shard(),
            new KeyRange.OfPartition(part.range().partition(), rest, false),
            OptionalLong.of(ExpiryIndex.expiryOf(last))));
  }

  TimeSpan span() {
    return span;
  }

  boolean isDone() {
    return remaining.isEmpty();
  }

  boolean hasFailedRead() {
    return failedReads > 0;
  }

  boolean hasFailed() {
    return hasFailedRead() || oldestUndeleted != Long.MAX_VALUE;
  }

  long deleted() {
    return deleted;
  }

  /** Returns whether a shard had more than one batch. */
  boolean hadBacklog() {
    return hadBacklog;
  }

  /** Returns the earliest expiry time at which a shard is known to have more items. */
  OptionalLong backlogSince() {
    return remaining.stream().flatMapToLong(part -> part.reached().stream()).min();
  }

  /** Returns the earliest expiry time of an item whose deletion has failed, or the largest long. */
  long oldestUndeleted() {
    return oldestUndeleted;
  }

  Duration totalReadTime() {
    return Arrays.stream(readTimes).reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Returns the time of the quickest shard. Deleted entries slow all shards alike, unlike a busy
   * moment.
   */
  Duration leastReadTime() {
    return failedReads == ExpiryIndex.SHARDS ? ENDLESS : Collections.min(List.of(readTimes));
  }
}
