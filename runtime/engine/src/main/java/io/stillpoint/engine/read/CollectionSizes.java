package io.stillpoint.engine.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import java.time.Duration;
import java.util.OptionalLong;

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

  private record Collection(TableId table, Bytes partition) {}

  /** The last measured size, if any, and the time of the last attempt to measure it. */
  private record Estimate(OptionalLong bytes, long nanoTime) {}

  private final TableAccess access;
  private final Cache<Collection, Estimate> estimates =
      Caffeine.newBuilder().maximumSize(MAX_CACHED).executor(Runnable::run).build();

  public CollectionSizes(TableAccess access) {
    this.access = access;
  }

  /**
   * Returns the DynamoDB size in bytes of the collection with an encoded partition key, or empty if
   * it is unknown.
   */
  public OptionalLong estimate(TableDefinition table, Bytes partition, Deadline deadline) {
    Collection collection = new Collection(table.id(), partition);
    long now = System.nanoTime();
    Estimate cached = estimates.getIfPresent(collection);
    OptionalLong bytes = cached == null ? OptionalLong.empty() : cached.bytes;
    if ((cached != null && now - cached.nanoTime < REFRESH_NANOS) || deadline.hasPassed()) {
      return bytes;
    }
    Deadline limit = new Deadline(now + Math.min(TIMEOUT.toNanos(), deadline.remainingNanos()));
    try {
      TableAccess.Callback<Long> measure =
          (handle, storage) -> sum(handle, partition, storage, limit);
      bytes =
          OptionalLong.of(
              access.withTable(table.account(), TableRef.of(table.name()), limit, measure));
    } catch (StorageException | ServiceException e) {
      // The write has already committed, so keep the previous estimate instead of failing.
    }
    estimates.put(collection, new Estimate(bytes, now));
    return bytes;
  }

  private static long sum(
      TableHandle table, Bytes partition, StorageEngine storage, Deadline deadline) {
    long bytes = sum(table, Spaces.ITEMS, partition, storage, deadline);
    for (IndexDefinition index : table.definition().maintainedIndexes()) {
      if (index.kind() == IndexDefinition.Kind.LOCAL) {
        bytes += sum(table, index.space(), partition, storage, deadline);
      }
    }
    return bytes;
  }

  private static long sum(
      TableHandle table, int space, Bytes partition, StorageEngine storage, Deadline deadline) {
    long bytes = 0;
    SortRange remaining = SortRange.ALL;
    while (true) {
      Page page =
          storage.range(
              new RangeRequest(
                  table.at(),
                  space,
                  new KeyRange.OfPartition(partition, remaining, false),
                  PAGE_ENTRIES,
                  PAGE_BYTES,
                  Fetch.HEADERS,
                  false),
              deadline);
      for (Entry entry : page.entries()) {
        bytes += EntryHeader.read(entry.value()).size();
      }
      if (!page.more() || page.entries().isEmpty()) {
        return bytes;
      }
      remaining = remaining.after(page.entries().get(page.entries().size() - 1).key().sort());
    }
  }
}
