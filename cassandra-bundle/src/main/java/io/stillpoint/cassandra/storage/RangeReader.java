package io.stillpoint.cassandra.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowRange;
import io.stillpoint.cassandra.layout.Schema;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reads pages of committed entries, which need not be from one instant. The caller checks the
 * revision afterward. Thread-safe.
 */
final class RangeReader {
  // A space is measured exactly unless its sample reaches the partition count and one of the other
  // limits.
  private static final int SAMPLE_PARTITIONS = 500;
  private static final int SAMPLE_ENTRIES = 10_000;
  private static final long SAMPLE_BYTES = 16 << 20;

  /** Large partitions end a sample at this multiple of its limits, however few it has seen. */
  private static final int MAX_SAMPLE_FACTOR = 10;

  /** Fewer partitions say nothing about the rest of the ring. */
  private static final int MIN_PARTITIONS = 5;

  /** The first fetch from a space of unknown items. Cassandra builds each reply in its own heap. */
  private static final int UNKNOWN_FETCH_ROWS = 2;

  /** Bounds what is remembered of deleted tables. */
  private static final int MAX_SPACES = 50_000;

  private final Database database;
  private final CommitProtocol protocol;
  private final OutboxReader outbox;

  /**
   * The rows to fetch first in each space, going by its latest rows. This spares Cassandra replies
   * that the server would discard.
   */
  private final Map<Space, Integer> firstFetches = new ConcurrentHashMap<>();

  RangeReader(Database database, CommitProtocol protocol, OutboxReader outbox) {
    this.database = database;
    this.protocol = protocol;
    this.outbox = outbox;
  }

  /**
   * Reads a page. It ends early at a row without an entry once half of the time has passed, so that
   * a long run of deleted rows cannot cost the caller the entries found so far. An empty page never
   * ends early, because the caller would have no key to resume from.
   */
  Page read(Space space, RangeRequest request, Deadline deadline) {
    if (space.number() == Spaces.PENDING) {
      return fill(
          outbox.open(space, request.range(), request.consistent(), deadline), request, deadline);
    }
    RowScanner scanner =
        RowScanner.open(database, space, request.range(), request.consistent(), deadline);
    int unknown =
        Schema.isPooled(space.number()) ? UNKNOWN_FETCH_ROWS : RowScanner.FIRST_FETCH_ROWS;
    int first = firstFetches.getOrDefault(space, unknown);
    scanner.fetchRows(first);
    try {
      return fill(scanner, request, deadline);
    } finally {
      int next = Math.min(scanner.fetchRows(), RowScanner.FIRST_FETCH_ROWS);
      if (next != first) {
        if (firstFetches.size() >= MAX_SPACES) {
          firstFetches.clear();
        }
        firstFetches.put(space, next);
      }
    }
  }

  private Page fill(RowSource scanner, RangeRequest request, Deadline deadline) {
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    long skipped = 0;
    Deadline halfway = halfway(deadline);
    while (entries.size() < request.maxEntries() && bytes < request.maxBytes()) {
      // Each skipped row enlarges the next fetch, so that deleted rows take few round trips.
      long wanted = request.maxEntries() - entries.size() + skipped;
      StoredRow row = scanner.next((int) Math.min(Integer.MAX_VALUE, wanted));
      if (row == null) {
        break;
      }
      Entry entry = (request.consistent() ? protocol.resolve(row, deadline) : row).entry();
      if (entry != null) {
        Bytes value = request.fetch().of(entry.value());
        entries.add(new Entry(entry.key(), entry.writeId(), value));
        bytes +=
            (long) entry.key().partition().length() + entry.key().sort().length() + value.length();
      } else if (!entries.isEmpty() && halfway.hasPassed()) {
        break;
      } else {
        skipped++;
      }
    }
    return new Page(entries, scanner.mayHaveMore());
  }

  private static Deadline halfway(Deadline deadline) {
    return new Deadline(deadline.nanoTime() - deadline.remainingNanos() / 2);
  }

  /**
   * Counts a small space, and extrapolates a large one from the start of the ring. If its first
   * partitions are huge, the result is only a lower bound.
   */
  SpaceSize measure(Space space, Deadline deadline) {
    RowSource scanner =
        RowScanner.open(database, space, new KeyRange.OfSpace(null, null), false, deadline);
    Deadline halfway = halfway(deadline);
    Partition partition = null;
    long partitions = 0;
    long entries = 0;
    long bytes = 0;
    SpaceSize estimate = new SpaceSize(0, 0);
    for (StoredRow row = scanner.next(SAMPLE_ENTRIES);
        row != null;
        row = scanner.next(SAMPLE_ENTRIES)) {
      if (!row.key().partition().equals(partition)) {
        partition = row.key().partition();
        partitions++;
        boolean limitReached =
            entries >= SAMPLE_ENTRIES || bytes >= SAMPLE_BYTES || halfway.hasPassed();
        if (partitions > MIN_PARTITIONS) {
          // Tokens are hashes, so the share of the ring behind us is also the share of the data.
          double share = RowRange.Tokens.shareBefore(partition.token());
          estimate =
              new SpaceSize(
                  Math.round((double) entries / share), Math.round((double) bytes / share));
        }
        if (partitions > SAMPLE_PARTITIONS && limitReached) {
          return estimate;
        }
      }
      boolean exhausted =
          entries >= MAX_SAMPLE_FACTOR * SAMPLE_ENTRIES
              || bytes >= MAX_SAMPLE_FACTOR * SAMPLE_BYTES;
      // A swap follows the trend of its dirty keys, which a lower bound would hide.
      if (exhausted && space.number() != Spaces.DIRTY) {
        return estimate.entries() < entries ? new SpaceSize(entries, bytes) : estimate;
      }
      if (row.cell() != null) {
        entries++;
        // Only the pooled spaces, which hold items and indexes, count toward the bytes.
        Entry sized = Schema.isPooled(space.number()) ? row.entry() : null;
        bytes += sized == null ? 0 : EntryHeader.sizeIn(sized.value());
      }
    }
    return new SpaceSize(entries, bytes);
  }
}
