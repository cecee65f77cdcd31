package io.stillpoint.engine.swap;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Compares the two sides of a swap, space by space, but for the keys that are dirty at the source's
 * instant: everything else was carried over. The copy must not be written to meanwhile. Piece by
 * piece; one thread at a time.
 */
final class Verification implements AutoCloseable {
  /** More dirty keys than these are not kept in memory: carry them over first. */
  static final int MOST_DIRTY = 20_000;

  private static final int ENTRIES_PER_LOOK = 500;

  private final Side source;
  private final Side copy;
  private final Predicate<Entry> isChanged;
  private final Set<EntryKey> dirty = new HashSet<>();

  /** How the pieces went so far. */
  sealed interface Result {
    /** There is more to read. */
    enum More implements Result {
      INSTANCE
    }

    /** Too many keys are dirty to begin with. */
    enum TooManyDirty implements Result {
      INSTANCE
    }

    /** Both sides are the same. */
    enum Same implements Result {
      INSTANCE
    }

    /** They are not. */
    record Differs(String sentence) implements Result {}
  }

  private Verification(Side source, Side copy, Predicate<Entry> isChanged) {
    this.source = source;
    this.copy = copy;
    this.isChanged = isChanged;
  }

  /**
   * Opens a snapshot of each side.
   *
   * @param isChanged whether a dirty key's entries may have changed since they were carried over
   */
  static Verification begin(
      Swapping swapping, PlacedTable from, PlacedTable to, Predicate<Entry> isChanged) {
    Side source = new Side(swapping.open(from), from);
    try {
      Verification verification =
          new Verification(source, new Side(swapping.open(to), from, to.instance()), isChanged);
      source = null;
      return verification;
    } finally {
      if (source != null) {
        source.snapshot.close();
      }
    }
  }

  /** Entries that were compared, of both sides. */
  long read() {
    return source.count() + copy.count();
  }

  /** Reads for a while. */
  Result read(Deadline until) {
    if (!source.begun && !readDirty()) {
      return Result.TooManyDirty.INSTANCE;
    }
    if (!source.read(dirty, until) || !copy.read(dirty, until)) {
      return Result.More.INSTANCE;
    }
    for (Map.Entry<Integer, Sum> sum : source.sums.entrySet()) {
      Sum other = copy.sums.get(sum.getKey());
      if (!sum.getValue().isEqual(other)) {
        return new Result.Differs(
            "The checksums differ in "
                + name(sum.getKey())
                + ": '"
                + source.instance
                + "' has "
                + sum.getValue().count()
                + " entries that nobody is changing, of the sum "
                + sum.getValue().value().toString(16)
                + "; '"
                + copy.instance
                + "' has "
                + other.count()
                + ", of the sum "
                + other.value().toString(16)
                + ".");
      }
    }
    return Result.Same.INSTANCE;
  }

  private static String name(int space) {
    return switch (space) {
      case Spaces.ITEMS -> "the items";
      case Spaces.TOKENS -> "the client request tokens";
      default -> "the index of space " + space;
    };
  }

  /** False if there are too many. */
  private boolean readDirty() {
    source.begun = true;
    try (EntryCursor cursor = source.snapshot.entries(Spaces.DIRTY)) {
      for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
        if (isChanged.test(entry)) {
          if (dirty.size() == MOST_DIRTY) {
            return false;
          }
          dirty.add(entry.key());
        }
      }
    }
    return true;
  }

  @Override
  public void close() {
    source.snapshot.close();
    copy.snapshot.close();
  }

  /** One side's snapshot and sums. */
  private static final class Side {
    private final TableSnapshot snapshot;
    private final String instance;
    private final Deque<Integer> left;
    private final Map<Integer, Sum> sums = new LinkedHashMap<>();
    private boolean begun;
    private EntryCursor cursor;
    private int space;

    Side(TableSnapshot snapshot, PlacedTable table) {
      this(snapshot, table, table.instance());
    }

    Side(TableSnapshot snapshot, PlacedTable table, String instance) {
      TableDefinition definition = table.definition();
      this.snapshot = snapshot;
      this.instance = instance;
      this.left = new ArrayDeque<>(Loading.spaces(definition));
    }

    long count() {
      return sums.values().stream().mapToLong(Sum::count).sum();
    }

    /** Whether all is read. */
    boolean read(Set<EntryKey> dirty, Deadline until) {
      while (!until.hasPassed()) {
        if (cursor == null) {
          if (left.isEmpty()) {
            return true;
          }
          space = left.remove();
          cursor = Loading.open(snapshot, space);
          sums.put(space, new Sum());
        }
        Sum sum = sums.get(space);
        for (int i = 0; i < ENTRIES_PER_LOOK && cursor != null; i++) {
          Optional<Entry> entry = Optional.ofNullable(cursor.next());
          if (entry.isEmpty()) {
            cursor.close();
            cursor = null;
          } else if (!dirty.contains(itemKey(entry.get()))) {
            sum.add(entry.get());
          }
        }
      }
      return cursor == null && left.isEmpty();
    }

    /** The key that is dirty if the entry may be another by now. */
    private EntryKey itemKey(Entry entry) {
      return Spaces.isIndex(space) ? IndexEntry.read(entry.value()).baseKey() : entry.key();
    }
  }
}
