package io.stillpoint.engine.swap;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Page;
import io.stillpoint.engine.table.PlacedTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes over the dirty keys of a source, until few come while one is made. One thread at a time.
 */
final class Round {
  /** With so few left at the end of a pass, the rest can be carried over while writes wait. */
  static final int FEW = 100;

  /** Carried over at once while nobody waits. */
  private static final int MANY = 500;

  /** Keys alone. */
  private static final int PAGE = 1_000;

  /** More than these are not looked at each time. */
  private static final int MOST_KEPT = 1_000;

  private final Carrier carrier;
  private final SwapProgress progress;

  /**
   * What was carried over and is dirty yet. To remove it at once would keep writers of the same
   * keys waiting, and be in vain for those that are written to all the time.
   */
  private final Map<EntryKey, Entry> carried = new HashMap<>();

  /** Where the pass goes on; null at its beginning. */
  private EntryKey next;

  private long found;
  private long before = Long.MAX_VALUE;

  /** How the passes go. */
  enum Result {
    /** There is more to carry over, but less each time. */
    MORE,
    /** The last pass found few. */
    FEW,
    /**
     * A pass found more than half as many as the one before: it would take long, or for ever, until
     * few are left.
     */
    OUTRUN
  }

  Round(Carrier carrier, SwapProgress progress) {
    this.carrier = carrier;
    this.progress = progress;
  }

  /** Carries dirty keys over for a while. */
  Result run(PlacedTable source, PlacedTable copy, Deadline until) {
    do {
      next = carry(source, copy, next, MANY, until);
      if (found > Math.max(FEW, before / 2)) {
        return ended(Result.OUTRUN);
      }
      if (next == null) {
        progress.rounds++;
        if (found <= FEW) {
          return ended(Result.FEW);
        }
        before = found;
        found = 0;
      }
    } while (!until.hasPassed());
    return Result.MORE;
  }

  /** The next call begins anew. */
  private <T> T ended(T result) {
    next = null;
    found = 0;
    before = Long.MAX_VALUE;
    return result;
  }

  /** Carries everything over, while writes wait; whether that was done in time. */
  boolean finish(PlacedTable paused, PlacedTable copy, Deadline until) {
    return ended(carry(paused, copy, null, FEW, until) == null);
  }

  /**
   * Carries over what is dirty from a key on.
   *
   * @param most at once; the time is looked at after each
   * @return where it stopped; null at the end
   */
  private EntryKey carry(
      PlacedTable source, PlacedTable copy, EntryKey first, int most, Deadline until) {
    EntryKey from = first;
    while (true) {
      Page page = carrier.dirty(source, from, PAGE);
      List<Entry> changed = page.entries().stream().filter(this::isChanged).toList();
      for (int i = 0; i < changed.size(); i += most) {
        if (i > 0 && until.hasPassed()) {
          return changed.get(i).key();
        }
        List<Entry> some = changed.subList(i, Math.min(changed.size(), i + most));
        carrier.carry(source, copy, some);
        some.forEach(entry -> carried.put(entry.key(), entry));
        found += some.size();
        progress.carried += some.size();
        progress.dirty = found;
      }
      if (carried.size() > MOST_KEPT) {
        carrier.clean(source, List.copyOf(carried.values()));
        carried.clear();
      }
      if (!page.more() || page.entries().isEmpty()) {
        return null;
      }
      from = page.entries().get(page.entries().size() - 1).key().next();
      if (until.hasPassed()) {
        return from;
      }
    }
  }

  /** Whether the copy may lack what a dirty key stands for. */
  boolean isChanged(Entry dirty) {
    Entry known = carried.get(dirty.key());
    return known == null || !known.writeId().equals(dirty.writeId());
  }
}
