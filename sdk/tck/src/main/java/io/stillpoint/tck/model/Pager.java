package io.stillpoint.tck.model;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Scenario.Detour;
import java.util.List;

/** Reads a scenario's range page by page, as a client does. */
final class Pager {
  private final Model model;
  private final CheckedReads reads;
  private final Scenario scenario;
  private final TableId table;
  private final int space;
  private final KeyRange range;
  private final int pageEntries;
  private KeyRange rest;
  private RangeRequest previous;

  Pager(
      Model model,
      CheckedReads reads,
      Scenario scenario,
      TableId table,
      int space,
      KeyRange range) {
    this.model = model;
    this.reads = reads;
    this.scenario = scenario;
    this.table = table;
    this.space = space;
    this.range = range;
    rest = range;
    int third = Math.max(1, remaining().size() / 3);
    pageEntries =
        switch (scenario.paging()) {
          case ONE_ENTRY -> 1;
          case FEW_ENTRIES -> Math.min(third, 5);
          case EXACT_BYTES, ONE_BYTE_LESS, ONE_BYTE_MORE -> Math.min(third, 2);
          case MANY_ENTRIES, MANY_BYTES -> third;
        };
    previous = request();
  }

  /** Returns the model's entries that have yet to be read. */
  List<Entry> remaining() {
    return reads.expected(table, space, rest);
  }

  boolean hasSeveralPages() {
    return remaining().size() > pageEntries + 1;
  }

  /** Returns the request for the next page. */
  RangeRequest request() {
    return switch (scenario.paging()) {
      case ONE_ENTRY, FEW_ENTRIES, MANY_ENTRIES -> request(pageEntries, Long.MAX_VALUE);
      case EXACT_BYTES, MANY_BYTES -> requestBytes(0);
      case ONE_BYTE_LESS -> requestBytes(-1);
      case ONE_BYTE_MORE -> requestBytes(1);
    };
  }

  private RangeRequest request(int maxEntries, long maxBytes) {
    return new RangeRequest(
        model.table(table).at(), space, rest, maxEntries, maxBytes, scenario.fetch(), true);
  }

  private RangeRequest requestBytes(int extra) {
    long bytes =
        CheckedReads.bytes(remaining().stream().limit(pageEntries).toList(), scenario.fetch());
    return request(pageEntries + 100, Math.max(1, bytes + extra));
  }

  void next() {
    previous = request();
    rest = CheckedReads.after(rest, reads.page(previous));
  }

  /** Reads the previous page again without consistency, which must not weaken the next page. */
  void repeatEventually() {
    reads.eventualPage(previous);
  }

  void rewind() {
    rest = range;
  }

  /** Reads the next page, and then all remaining entries with a limit that they reach exactly. */
  void finish() {
    next();
    reads.pages(table, space, rest, Math.max(1, remaining().size()));
  }

  /** Reads a page, and then sends a request that a kept cursor or page must not answer. */
  void takeDetour(TableId otherTable, int otherSpace) {

    next();
    RangeRequest next = request();
    Detour detour = scenario.detour();
    Fetch otherFetch = next.fetch() == Fetch.VALUES ? Fetch.KEYS : Fetch.VALUES;
    reads.page(
        new RangeRequest(
            detour == Detour.OTHER_TABLE ? model.table(otherTable).at() : next.table(),
            detour == Detour.OTHER_SPACE ? otherSpace : space,
            switch (detour) {
              case OTHER_SELECTION -> otherSelection();
              case OTHER_DIRECTION -> otherDirection();
              case SAME_PAGE -> previous.range();
              default -> rest;
            },
            detour == Detour.OTHER_LIMIT ? pageEntries + 2 : next.maxEntries(),
            detour == Detour.OTHER_LIMIT ? Long.MAX_VALUE : next.maxBytes(),
            detour == Detour.OTHER_FETCH ? otherFetch : next.fetch(),
            true));
  }

  /** Returns a range with the same start, whose far bound or segment excludes the next entry. */
  private KeyRange otherSelection() {
    EntryKey next = remaining().get(0).key();
    if (rest instanceof KeyRange.OfPartition part) {
      SortRange sorts =
          part.backwards() ? part.sorts().after(next.sort()) : part.sorts().before(next.sort());
      return new KeyRange.OfPartition(part.partition(), sorts, part.backwards());
    } else if (space != Spaces.ITEMS && !Spaces.isIndex(space)) {
      return rest;
    }
    KeyRange.Segment segment = rest.segment();
    int total = segment == null ? 2 : segment.total();
    int other = (Boundaries.segmentOf(next.partition(), total).number() + 1) % total;
    return new KeyRange.OfSpace(rest.first(), new KeyRange.Segment(other, total));
  }

  private KeyRange otherDirection() {
    return rest instanceof KeyRange.OfPartition part
        ? new KeyRange.OfPartition(part.partition(), part.sorts(), !part.backwards())
        : rest;
  }
}
