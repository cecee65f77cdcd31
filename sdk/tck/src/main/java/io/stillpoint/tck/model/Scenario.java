package io.stillpoint.tck.model;

import io.stillpoint.api.storage.Fetch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntBinaryOperator;
import java.util.stream.IntStream;

/** One combination of choices, which {@link Generator} turns into calls. */
record Scenario(
    Write write,
    Amount amount,
    Reader reader,
    Paging paging,
    Fetch fetch,
    Snapshots snapshots,
    Event event,
    Detour detour) {
  /**
   * The order of the orthogonal array, which must be prime. It allows up to {@code ORDER + 1}
   * choices, each with up to {@code ORDER} values.
   */
  static final int ORDER = 7;

  /** The write between two pages. */
  enum Write {
    INSERT,
    OVERWRITE,
    CONDITIONAL_UPDATE,
    DELETE,
    /** Puts, deletes and checks in several tables and spaces. */
    MIXED,
    LOAD,
    /** An update under a key lock, if the backend has them. */
    LOCKED_UPDATE
  }

  /** How many of the keys the write changes. */
  enum Amount {
    ONE,
    FEW,
    ALL
  }

  /** The range that is read in pages. */
  enum Reader {
    FORWARD_QUERY,
    BACKWARD_QUERY,
    SCAN,
    SEGMENT,
    INDEX_QUERY,
    INDEX_SCAN,
    /** A scan of a space that has neither items nor index entries. */
    OTHER_SCAN
  }

  /** The limit that ends each page. The byte limits are relative to the end of an entry. */
  enum Paging {
    ONE_ENTRY,
    FEW_ENTRIES,
    MANY_ENTRIES,
    EXACT_BYTES,
    ONE_BYTE_LESS,
    ONE_BYTE_MORE,
    MANY_BYTES
  }

  /** The snapshots that are open during the write. */
  enum Snapshots {
    NONE,
    UNREAD,
    PARTLY_READ,
    /** One from before the write, which is still open when another opens after the write. */
    OVERLAPPING,
    /** One that is closed partly read, before another opens after the write. */
    ABANDONED
  }

  /** What happens before the last pages are read. */
  enum Event {
    NONE,
    /** A flush, which also precedes and follows the write. */
    FLUSH,
    /** Like {@link #FLUSH}, each time followed by a compaction. */
    COMPACT,
    ALTER,
    REPLACE_INDEX,
    RECREATE_TABLE,
    REOPEN
  }

  /** A request that starts where a page has ended, but is not for the next page. */
  enum Detour {
    OTHER_TABLE,
    OTHER_SPACE,
    OTHER_FETCH,
    OTHER_LIMIT,
    OTHER_SELECTION,
    OTHER_DIRECTION,
    SAME_PAGE
  }

  /** Returns 7 scenarios, in which every value of every choice occurs. */
  static List<Scenario> everyValue(Random random) {
    return generate(ORDER, (row, column) -> row, random);
  }

  /**
   * Returns 49 scenarios, in which every value of a choice meets every value of each other choice.
   * They form an orthogonal array: each row is a line modulo a prime, and two points fix a line.
   */
  static List<Scenario> everyPair(Random random) {
    return generate(
        ORDER * ORDER,
        (row, column) -> {
          int slope = row / ORDER;
          return column == ORDER ? slope : (row + slope * column) % ORDER;
        },
        random);
  }

  private static List<Scenario> generate(int rows, IntBinaryOperator cell, Random random) {
    List<Write> writes = levels(Write.values(), random);
    List<Amount> amounts = levels(Amount.values(), random);
    List<Reader> readers = levels(Reader.values(), random);
    List<Paging> pagings = levels(Paging.values(), random);
    List<Fetch> fetches = levels(new Fetch[] {Fetch.VALUES, Fetch.HEADERS, Fetch.KEYS}, random);
    List<Snapshots> snapshots = levels(Snapshots.values(), random);
    List<Event> events = levels(Event.values(), random);
    List<Detour> detours = levels(Detour.values(), random);
    List<Scenario> scenarios = new ArrayList<>();
    for (int row = 0; row < rows; row++) {
      scenarios.add(
          new Scenario(
              writes.get(cell.applyAsInt(row, 0)),
              amounts.get(cell.applyAsInt(row, 1)),
              readers.get(cell.applyAsInt(row, 2)),
              pagings.get(cell.applyAsInt(row, 3)),
              fetches.get(cell.applyAsInt(row, 4)),
              snapshots.get(cell.applyAsInt(row, 5)),
              events.get(cell.applyAsInt(row, 6)),
              detours.get(cell.applyAsInt(row, 7))));
    }
    Collections.shuffle(scenarios, random);
    return scenarios;
  }

  /** Repeats the first values until there are seven. Their order decides which triples occur. */
  private static <T> List<T> levels(T[] values, Random random) {
    List<T> levels = new ArrayList<>();
    IntStream.range(0, ORDER).forEach(i -> levels.add(values[i % values.length]));
    Collections.shuffle(levels, random);
    return levels;
  }
}
