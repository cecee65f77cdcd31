package io.stillpoint.engine.catalog;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import io.stillpoint.protocol.error.ServiceException;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which tables transactions write together. A transaction runs on a single instance, so a
 * swap must not separate such tables.
 *
 * <p>The metadata store has one row per pair of tables, holding the last day (UTC) of use. A server
 * updates the rows before the day's first transaction on a set of tables; later transactions cost
 * only a cache lookup. Recording is best effort: transactions proceed while the metadata store is
 * unavailable. Thread-safe.
 */
public final class TransactionAffinity {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionAffinity.class);
  private static final MetadataCollection COLLECTION = MetadataCollection.JOINED_TABLES;

  /** Number of days for which a transaction keeps its tables related. */
  private static final long RETENTION_DAYS = 7;

  /** Maximum latency that recording adds to a transaction. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** How long recording is skipped after a failure, to avoid delaying every transaction. */
  private static final Duration FAILURE_COOLDOWN = Duration.ofSeconds(10);

  private static final int MAX_CACHED_SETS = 10_000;

  private static final int PAGE_SIZE = 1_000;

  private final Metadata metadata;
  private final InstantSource clock;
  private final Map<Set<TableId>, Long> recordedDays =
      Caffeine.newBuilder()
          .maximumSize(MAX_CACHED_SETS)
          .executor(Runnable::run)
          .<Set<TableId>, Long>build()
          .asMap();
  private volatile Deadline cooldown = Deadline.after(Duration.ZERO);

  public TransactionAffinity(Metadata metadata, InstantSource clock) {
    this.metadata = metadata;
    this.clock = clock;
  }

  private long today() {
    return TimeUnit.MILLISECONDS.toDays(clock.millis());
  }

  /** Returns whether {@link #recordWrite} would access the metadata store. Does not block. */
  public boolean needsRecording(Set<TableId> tables) {
    return tables.size() > 1
        && recordedDays.getOrDefault(tables, 0L) != today()
        && cooldown.hasPassed();
  }

  /**
   * Records that a transaction is about to write these tables. May block; logs storage failures.
   */
  public void recordWrite(Set<TableId> tables) {
    long today = today();
    if (!needsRecording(tables)) {
      return;
    }
    Deadline deadline = Deadline.after(TIMEOUT);
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      // Pairing each table with the first suffices, because lookups are transitive.
      List<String> ids =
          List.copyOf(
              tables.stream()
                  .map(TableId::toString)
                  .collect(Collectors.toCollection(TreeSet::new)));
      for (String other : ids.subList(1, ids.size())) {
        write(Rows.of(lease.service()), ids.get(0) + "/" + other, today, deadline);
      }

      recordedDays.put(Set.copyOf(tables), today);
    } catch (StorageException | ServiceException e) {
      cooldown = Deadline.after(FAILURE_COOLDOWN);
      LOG.info("Cannot record which tables a transaction writes together: {}", e.getMessage());
    }
  }

  private static void write(Rows rows, String pair, long today, Deadline deadline) {
    Bytes value = Bytes.utf8(Long.toString(today));
    try {
      rows.create(COLLECTION, pair, value, deadline);
    } catch (StaleRevisionException exists) {
      try {
        rows.update(COLLECTION, pair, exists.currentRevision(), value, deadline);
      } catch (StaleRevisionException e) {
        // Another server has just recorded the same pair.
      }
    }
  }

  /**
   * Returns a new mutable set of the given tables and all tables that recent transactions relate to
   * them, directly or transitively.
   */
  public Set<TableId> relatedTables(Set<TableId> tables, Deadline deadline) {
    List<Set<TableId>> pairs = pairs(deadline);
    Set<TableId> found = new HashSet<>(tables);
    Deque<TableId> unvisited = new ArrayDeque<>(tables);
    while (!unvisited.isEmpty()) {
      TableId table = unvisited.remove();
      pairs.stream()
          .filter(pair -> pair.contains(table))
          .flatMap(Set::stream)
          .filter(found::add)
          .forEach(unvisited::add);
    }
    return found;
  }

  /** Returns the unexpired pairs, and deletes the expired ones. */
  private List<Set<TableId>> pairs(Deadline deadline) {
    List<Set<TableId>> pairs = new ArrayList<>();
    String after = "";
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows rows = Rows.of(lease.service());
      while (true) {
        List<VersionedRow> page = rows.list(COLLECTION, after, PAGE_SIZE, deadline);
        for (VersionedRow row : page) {
          if (Long.parseLong(row.value().utf8()) >= today() - RETENTION_DAYS) {
            String[] ids = row.key().split("/", 2);
            pairs.add(Set.of(TableId.of(ids[0]), TableId.of(ids[1])));
          } else {
            remove(rows, row, deadline);
          }
        }
        if (page.size() < PAGE_SIZE) {
          return pairs;
        }
        after = page.getLast().key();
      }
    }
  }

  private static void remove(Rows rows, VersionedRow row, Deadline deadline) {
    try {
      rows.delete(COLLECTION, row.key(), row.revision(), deadline);
    } catch (StaleRevisionException e) {
      // A transaction has just renewed the pair. The next lookup will include it.
    }
  }
}
