package io.stillpoint.engine.registry;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which tables were written together: a transaction is possible on one instance only, so a swap
 * must not part them. The home instance has a row for each pair, with the last day. A server writes
 * it before the first such transaction of a day is applied, and knows from then on that it has; so
 * all others cost a look into a map. Where the home instance is away the transaction goes on, and
 * the next one tries again. Thread safe.
 */
public final class JoinedTables {
  private static final Logger LOG = LoggerFactory.getLogger(JoinedTables.class);
  private static final String COLLECTION = "joined";

  /** How long tables count as joined. */
  private static final long DAYS = 7;

  /** What a transaction waits for this. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** After the home instance did not answer, transactions do not wait for it for so long. */
  private static final Duration REST = Duration.ofSeconds(10);

  /** More sets of tables than these are written down again. */
  private static final int MOST_KNOWN = 10_000;

  private static final int PAGE = 1_000;

  private final NameRegistry home;
  private final InstantSource clock;
  private final Map<Set<TableId>, Long> known = new ConcurrentHashMap<>();
  private volatile Deadline rest = Deadline.after(Duration.ZERO);

  public JoinedTables(NameRegistry home, InstantSource clock) {
    this.home = home;
    this.clock = clock;
  }

  private long today() {
    return TimeUnit.MILLISECONDS.toDays(clock.millis());
  }

  /** A transaction is about to write to these tables. */
  public void written(Set<TableId> tables) {
    long today = today();
    if (tables.size() < 2 || known.getOrDefault(tables, 0L) == today || !rest.hasPassed()) {
      return;
    }
    Deadline deadline = Deadline.after(PATIENCE);
    try (Lease<CoordinationStore> lease = home.lease()) {
      // Each with the first: whoever follows the pairs finds all.
      List<String> ids =
          List.copyOf(
              tables.stream()
                  .map(TableId::toString)
                  .collect(Collectors.toCollection(TreeSet::new)));
      for (String other : ids.subList(1, ids.size())) {
        write(lease.service().keyValues(), ids.get(0) + "/" + other, today, deadline);
      }
      if (known.size() >= MOST_KNOWN) {
        known.clear();
      }
      known.put(Set.copyOf(tables), today);
    } catch (StorageException | ServiceException e) {
      rest = Deadline.after(REST);
      LOG.info("It is not written down yet that tables are joined: {}", e.getMessage());
    }
  }

  private static void write(
      VersionedKeyValueStore rows, String pair, long today, Deadline deadline) {
    Bytes value = Bytes.utf8(Long.toString(today));
    try {
      rows.create(COLLECTION, pair, value, deadline);
    } catch (StaleRevisionException there) {
      try {
        rows.update(COLLECTION, pair, there.currentRevision(), value, deadline);
      } catch (StaleRevisionException e) {
        // Another server writes the same.
      }
    }
  }

  /**
   * The tables that transactions joined with one of these in the last seven days, over others too;
   * these included.
   */
  public Set<TableId> with(Set<TableId> tables, Deadline deadline) {
    List<Set<TableId>> pairs = pairs(deadline);
    Set<TableId> found = new HashSet<>(tables);
    Deque<TableId> left = new ArrayDeque<>(tables);
    while (!left.isEmpty()) {
      TableId table = left.remove();
      pairs.stream()
          .filter(pair -> pair.contains(table))
          .flatMap(Set::stream)
          .filter(found::add)
          .forEach(left::add);
    }
    return found;
  }

  /** Those that count; the others are removed. */
  private List<Set<TableId>> pairs(Deadline deadline) {
    List<Set<TableId>> pairs = new ArrayList<>();
    String after = "";
    try (Lease<CoordinationStore> lease = home.lease()) {
      VersionedKeyValueStore rows = lease.service().keyValues();
      while (true) {
        List<VersionedRow> page = rows.list(COLLECTION, after, PAGE, deadline);
        for (VersionedRow row : page) {
          if (Long.parseLong(row.value().utf8()) >= today() - DAYS) {
            String[] ids = row.key().split("/", 2);
            pairs.add(Set.of(TableId.of(ids[0]), TableId.of(ids[1])));
          } else {
            remove(rows, row, deadline);
          }
        }
        if (page.size() < PAGE) {
          return pairs;
        }
        after = page.get(page.size() - 1).key();
      }
    }
  }

  private static void remove(VersionedKeyValueStore rows, VersionedRow row, Deadline deadline) {
    try {
      rows.delete(COLLECTION, row.key(), row.revision(), deadline);
    } catch (StaleRevisionException e) {
      // They have just been joined again; the next look finds it.
    }
  }
}
