package io.stillpoint.migration;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.index.ExpiryIndex;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.engine.job.transfer.Cursor;
import io.stillpoint.engine.job.transfer.Sink;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.TableSink;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.support.concurrent.BatchSizer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the copy with the source while both change, and repairs what differs.
 *
 * <p>A scan of the source finds missing and outdated items. Finding those that only the copy has
 * takes a costly read of each key. To avoid most of these, the comparison adds up the hashes of the
 * source's keys by bucket, subtracts those of the copy, and examines only the buckets that are not
 * zero. A restart loses the sums, which causes more reads but hides nothing. Not thread-safe.
 */
final class SourceComparison {
  private static final int BUCKETS = 1 << 17;

  /** How far the source's clock may be ahead when its TTL deletes an item. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

  private final TableData copy;
  private final SourceReader reader;
  private final TableSink updates;
  private final ComparisonProgress progress;
  private final InstantSource clock;
  private final AtomicLongArray sums = new AtomicLongArray(BUCKETS);

  /** Whether a restart has interrupted the search for extra items, so that every key is suspect. */
  private final boolean lostSums;

  /** How far the keys of the copy have been subtracted from the sums. */
  private Cursor summed = Cursor.START;

  SourceComparison(
      SourceReader reader, TableSink updates, ComparisonProgress progress, InstantSource clock) {
    this.copy = updates.copy();
    this.reader = reader;
    this.updates = updates;
    this.progress = progress;
    this.clock = clock;
    lostSums = progress.extrasFrom() != null;
  }

  /** Continues the comparison, and returns whether it is complete. */
  boolean step(Deadline until) {
    if (!reader.scan(progress.scan(), new ScanSink(), until)) {
      return false;
    }
    while (!until.hasPassed()) {
      if (!lostSums && !hasSubtractedCopy()) {
        subtractPageOfCopy();
      } else if (!lostSums && progress.extrasFrom() == null && isBalanced()) {
        return true;
      } else {
        int allowance = reader.throttle().allowance(reader.readLimit());
        if (allowance == 0) {
          return false;
        }
        examineSuspects(allowance);
        if (progress.extrasFrom() == null) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasSubtractedCopy() {
    return summed.scan() > 0;
  }

  private void subtractPageOfCopy() {
    Page page = copy.sizedPage(Spaces.ITEMS, summed.from(), TableData.MAX_PAGE_ENTRIES);
    page.entries().forEach(item -> add(item.key(), -1));
    summed = summed.after(page);
  }

  /** Returns whether the source and the copy had the same keys. */
  private boolean isBalanced() {
    return IntStream.range(0, BUCKETS).allMatch(i -> sums.get(i) == 0);
  }

  /** Adds the keys of the source's pages to the sums, and repairs their items. */
  private final class ScanSink implements Sink {
    @Override
    public BatchSizer sizer() {
      return updates.sizer();
    }

    @Override
    public void write(int space, List<Entry> page) {
      Map<EntryKey, @Nullable Entry> items = new TreeMap<>();
      for (Entry item : page) {
        items.put(item.key(), item);
        add(item.key(), 1);
      }
      repair(items);
    }
  }

  /** Reads up to {@code limit} keys of the suspect buckets from the source, and repairs them. */
  private void examineSuspects(int limit) {
    // The page is larger than the limit, because most of its keys are not suspect.
    Page page = copy.sizedPage(Spaces.ITEMS, progress.extrasFrom(), 5 * reader.readLimit());
    List<EntryKey> suspects =
        page.entries().stream()
            .map(Entry::key)
            .filter(key -> lostSums || sums.get(bucket(hash(key))) != 0)
            .limit(limit)
            .toList();
    reader.throttle().spend(suspects.size());
    reader.read(suspects, this::repair);
    progress.resumeExtrasAt(
        suspects.size() == limit
            ? suspects.get(limit - 1).next()
            : Cursor.START.after(page).from());
  }

  private void add(EntryKey key, int sign) {
    long hash = hash(key);
    sums.addAndGet(bucket(hash), sign * hash);
  }

  private static long hash(EntryKey key) {
    return ByteBuffer.wrap(key.joined().sha256().array()).getLong();
  }

  private static int bucket(long hash) {
    return (int) hash & (BUCKETS - 1);
  }

  /**
   * Writes the items that differ, or whose derived entries an interrupted load has left out.
   *
   * @param items as the source has them; null if it does not
   */
  private void repair(Map<EntryKey, @Nullable Entry> items) {
    TableDefinition table = copy.copy().definition();
    List<EntryKey> keys = List.copyOf(items.keySet());
    Map<EntryKey, @Nullable Entry> differing = new TreeMap<>();
    List<Entry> equal = new ArrayList<>();
    Set<EntryKey> expired = new HashSet<>();
    copy.lookUp(
        Spaces.ITEMS,
        keys,
        (own, i) -> {
          Entry item = items.get(keys.get(i));
          if (own != null && item != null && own.value().equals(item.value())) {
            equal.add(item);
          } else {
            differing.put(keys.get(i), item);
          }
          if (own != null && item == null && isExpired(table, own)) {
            expired.add(own.key());
          }
        });
    lackingDerivedEntries(table, equal).forEach(key -> differing.put(key, items.get(key)));
    updates.apply(differing);
    // TTL goes on at a fenced source, so its deletions must not keep a migration from finishing.
    progress.addDifferences(differing.size() - expired.size());
  }

  /** Returns the keys of those items for which the copy lacks an index or expiry entry. */
  private Set<EntryKey> lackingDerivedEntries(TableDefinition table, List<Entry> items) {
    record Derived(EntryKey key, EntryKey owner) {}
    Map<Integer, List<Derived>> bySpace = new HashMap<>();
    for (Entry item : items) {
      WriteContributors.derive(
          table,
          item,
          (entry, space) ->
              bySpace
                  .computeIfAbsent(space, any -> new ArrayList<>())
                  .add(new Derived(entry.key(), item.key())));
    }
    Set<EntryKey> owners = new HashSet<>();
    bySpace.forEach((space, expected) ->
        copy.lookUp(
            space,
            expected.stream().map(Derived::key).toList(),
            (found, i) -> {
              if (found == null) {
                owners.add(expected.get(i).owner());
              }
            }));
    return owners;
  }

  private boolean isExpired(TableDefinition table, Entry item) {
    long now = clock.instant().plus(CLOCK_TOLERANCE).getEpochSecond();
    return table
        .setting(TimeToLive.SETTING)
        .filter(ttl -> ExpiryIndex.isExpired(ttl, StoredItem.of(item), now))
        .isPresent();
  }
}
