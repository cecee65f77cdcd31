package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.FanOut;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Estimates the size of an item collection: the items with one partition key and their local index
 * entries. The estimate sums entry headers and is cached for a minute. Thread-safe.
 *
 * <p>Callers request it after a write has committed, so it must not fail the request. If measuring
 * fails or takes more than a second, the previous estimate, if any, is used for another minute.
 */
public final class CollectionSizes {
  private static final long REFRESH_NANOS = Duration.ofMinutes(1).toNanos();
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_CACHED = 1_000;
  private static final int PAGE_ENTRIES = 10_000;
  private static final long PAGE_BYTES = 1 << 20;

  /** Names a collection by its encoded partition key. */
  public record Key(TableDefinition table, Bytes partition) {}

  private record Collection(TableId table, Bytes partition) {}

  /** The last measured size, if any, and the time of the last attempt to measure it. */
  private record Estimate(OptionalLong bytes, long nanoTime) {}

  private final TableAccess access;
  private final FanOut fanOut;
  private final Cache<Collection, Estimate> estimates =
      Caffeine.newBuilder().maximumSize(MAX_CACHED).executor(Runnable::run).build();

  public CollectionSizes(TableAccess access, FanOut fanOut) {
    this.fanOut = fanOut;
    this.access = access;
  }

  /** Returns the DynamoDB size in bytes of each collection, or empty where it is unknown. */
  public CompletionStage<List<OptionalLong>> estimate(List<Key> keys, CallContext context) {
    return fanOut.map(keys, key -> estimate(key.table(), key.partition(), context));
  }

  private CompletionStage<OptionalLong> estimate(
      TableDefinition table, Bytes partition, CallContext context) {
    Deadline deadline = context.deadline();
    Collection collection = new Collection(table.id(), partition);
    long now = System.nanoTime();
    Estimate cached = estimates.getIfPresent(collection);
    OptionalLong bytes = cached == null ? OptionalLong.empty() : cached.bytes;
    if ((cached != null && now - cached.nanoTime < REFRESH_NANOS) || deadline.hasPassed()) {
      return Stages.completed(bytes);
    }
    Deadline limit = new Deadline(now + Math.min(TIMEOUT.toNanos(), deadline.remainingNanos()));
    return access
        .withTable(
            TableRef.of(table.name()),
            context.withDeadline(limit),
            (handle, storage) -> sum(handle, partition, storage, limit))
        .handle((sum, failure) -> {
          // The write has already committed, so keep the previous estimate instead of failing.
          OptionalLong latest = failure == null ? OptionalLong.of(sum) : bytes;
          estimates.put(collection, new Estimate(latest, now));
          return latest;
        });
  }

  private static CompletionStage<Long> sum(
      TableHandle table, Bytes partition, StorageEngine storage, Deadline deadline) {
    List<Integer> spaces = new ArrayList<>(List.of(Spaces.ITEMS));
    for (IndexDefinition index : table.definition().maintainedIndexes()) {
      if (index.kind() == IndexDefinition.Kind.LOCAL) {
        spaces.add(index.space());
      }
    }
    LongAdder bytes = new LongAdder();
    return Stages.inOrder(
            spaces, space -> addSizes(table, space, partition, storage, bytes, deadline))
        .thenApply(done -> bytes.sum());
  }

  private static CompletionStage<Void> addSizes(
      TableHandle table,
      int space,
      Bytes partition,
      StorageEngine storage,
      LongAdder bytes,
      Deadline deadline) {
    AtomicReference<SortRange> remaining = new AtomicReference<>(SortRange.ALL);
    return Stages.loop(() -> {
      KeyRange range = new KeyRange.OfPartition(partition, requireNonNull(remaining.get()), false);
      RangeRequest request =
          new RangeRequest(
              table.at(), space, range, PAGE_ENTRIES, PAGE_BYTES, Fetch.HEADERS, false);
      return storage
          .range(request, deadline)
          .thenApply(page -> {
            List<Entry> entries = page.entries();
            entries.forEach(entry -> bytes.add(EntryHeader.read(entry.value()).size()));
            if (page.more()) {
              remaining.set(SortRange.ALL.after(entries.getLast().key().sort()));
            }
            return page.more();
          });
    });
  }
}
