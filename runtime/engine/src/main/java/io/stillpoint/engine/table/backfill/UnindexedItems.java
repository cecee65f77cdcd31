package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.job.transfer.Range;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the items that need an index entry. It passes over those that have theirs, which lets the
 * scan overtake clients who append ascending keys. It could not do so at the pace of its commits.
 */
final class UnindexedItems implements Range<UnindexedItems.Position> {
  /** How long a read may skip pages. */
  private static final Duration SKIP_DURATION = BatchSizer.TARGET.dividedBy(2);

  /**
   * A place in the scan.
   *
   * @param from where the scan resumes, or null at the start. It stays before the last page
   * @param items the number of items that have been scanned
   */
  record Position(@Nullable EntryKey from, long items, boolean complete) {}

  private final BackfillTarget target;
  private final int maxPageEntries;
  private Position position;
  private long entriesFound;

  UnindexedItems(BackfillTarget target, Position start, int maxPageEntries) {
    this.target = target;
    this.maxPageEntries = maxPageEntries;
    position = start;
  }

  /** Returns how many index entries were in place already. */
  long entriesFound() {
    return entriesFound;
  }

  @Override
  public Overlap overlap() {
    return target.data().parallelism() > 1 ? Overlap.WRITES : Overlap.NONE;
  }

  @Override
  public @Nullable Batch<Position> read(int limit) {
    if (position.complete()) {
      return null;
    }
    Deadline until = Deadline.after(SKIP_DURATION);
    List<Entry> items;
    do {
      Page page =
          target.data().sizedPage(Spaces.ITEMS, position.from(), Math.min(limit, maxPageEntries));
      List<Entry> entries = page.entries();
      items = withoutIndexed(entries);
      EntryKey next = page.more() ? entries.getLast().key().next() : position.from();
      position = new Position(next, position.items() + entries.size(), !page.more());
    } while (items.isEmpty() && !position.complete() && !until.hasPassed());
    return new Batch<>(Spaces.ITEMS, items, position);
  }

  private List<Entry> withoutIndexed(List<Entry> items) {
    // A page whose first item lacks its entry is probably old, and not worth more lookups.
    return items.isEmpty() || !lackingEntries(items.subList(0, 1)).isEmpty()
        ? items
        : lackingEntries(items);
  }

  /** Returns the items whose index entry is missing or outdated, and counts those in place. */
  private List<Entry> lackingEntries(List<Entry> items) {
    List<Entry> owners = new ArrayList<>();
    List<Entry> expected = new ArrayList<>();
    for (Entry item : items) {
      Entry entry = target.derive().apply(item);
      if (entry != null) {
        owners.add(item);
        expected.add(entry);
      }
    }
    List<Entry> lacking = new ArrayList<>();
    target
        .data()
        .lookUp(
            target.space(),
            expected.stream().map(Entry::key).toList(),
            (found, i) -> {
              if (found == null || !found.value().equals(expected.get(i).value())) {
                lacking.add(owners.get(i));
              }
            });
    entriesFound += owners.size() - lacking.size();
    return lacking;
  }
}
