package io.stillpoint.engine.job.transfer;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Compares the keys and values of two copies of a table, one page per call. If both scan in the
 * same order, it reads them side by side. Otherwise it scans each copy and looks its keys up in the
 * other.
 */
public final class Comparison {
  private static final int PAGE_ENTRIES = 5_000;
  private static final int LOOKUP_ENTRIES = 500;

  private final TableData source;
  private final TableData target;
  private final boolean sameOrder;
  private final Predicate<Entry> pending;
  private final List<Integer> spaces;

  /**
   * The result for one page.
   *
   * @param entries the number of entries compared
   * @param differing the entries of either copy that the other lacks or has with another value
   */
  public record Result(int space, Cursor next, int entries, List<Entry> differing) {}

  /**
   * Creates a comparison.
   *
   * @param pending tells whether a dirty key of the source still awaits replication, so that its
   *     entries need not be compared
   */
  public Comparison(TableData source, TableData target, Predicate<Entry> pending) {
    this.pending = pending;
    this.source = source;
    this.target = target;
    sameOrder = source.scansLike(target);
    spaces = new ArrayList<>(WriteContributors.copiedSpaces(source.copy().definition()));
    spaces.addAll(WriteContributors.derivedSpaces(source.copy().definition()));
  }

  public int scansPerSpace() {
    return sameOrder ? 1 : 2;
  }

  public boolean isComplete(Cursor cursor) {
    return cursor.scan() >= scansPerSpace() * spaces.size();
  }

  /** Returns the sizer for the page at a position. */
  public BatchSizer sizer(Cursor at) {
    return sameOrder
        ? target.batchSizer("compare", PAGE_ENTRIES)
        : (at.scan() % 2 == 0 ? target : source).batchSizer("look up", LOOKUP_ENTRIES);
  }

  /**
   * Compares up to {@code limit} entries at a position that is not {@linkplain #isComplete
   * complete}. Blocks.
   */
  public Result compare(Cursor at, int limit) {
    int space = spaces.get(at.scan() / scansPerSpace());
    if (sameOrder) {
      return merge(space, at, limit);
    }
    return at.scan() % 2 == 0
        ? lookUp(source, target, space, at, limit)
        : lookUp(target, source, space, at, limit);
  }

  private Result merge(int space, Cursor at, int limit) {
    Page left = source.page(space, at.from(), limit);
    Page right = target.page(space, at.from(), limit);
    // Compare only the range that both pages cover.
    Cursor next =
        left.more() && isBefore(requireNonNull(at.after(left).from()), at.after(right))
            ? at.after(left)
            : at.after(right);
    Map<EntryKey, Entry> differing = new HashMap<>();
    left.entries().stream()
        .filter(entry -> isBefore(entry.key(), next))
        .forEach(entry -> differing.put(entry.key(), entry));
    int entries = differing.size();
    right.entries().stream()
        .filter(entry -> isBefore(entry.key(), next))
        .forEach(entry -> differing.merge(entry.key(), entry, (a, b) -> matches(a, b) ? null : a));
    return new Result(space, next, entries, List.copyOf(differing.values()));
  }

  private static boolean isBefore(EntryKey key, Cursor end) {
    return end.from() == null || key.compareTo(end.from()) < 0;
  }

  private Result lookUp(TableData scanned, TableData other, int space, Cursor at, int limit) {
    Page page = scanned.page(space, at.from(), limit);
    List<Entry> differing = Collections.synchronizedList(new ArrayList<>());
    other.forEachSlice(
        scanned.withoutAppended(space, page.entries(), pending),
        entries ->
            other.lookUp(
                space,
                entries.stream().map(Entry::key).toList(),
                (found, i) -> {
                  if (found == null || !matches(entries.get(i), found)) {
                    differing.add(entries.get(i));
                  }
                }));
    return new Result(space, at.after(page), page.entries().size(), differing);
  }

  /** Ignores write IDs, because a backfilled index entry does not have that of its item. */
  private static boolean matches(Entry one, Entry other) {
    return one.value().equals(other.value());
  }
}
