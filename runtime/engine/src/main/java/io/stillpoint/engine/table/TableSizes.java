package io.stillpoint.engine.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ItemCount and TableSizeBytes of tables and indexes. The service brings them up to date every six
 * hours; here a measurement is kept for a time in proportion to what it cost, at most a minute; one
 * that ran out of time is not begun again for some minutes. Measuring runs on threads of its own
 * and a request waits for it only shortly: it then gets the last figures, or none. Thread safe.
 */
final class TableSizes {
  private static final Logger LOG = LoggerFactory.getLogger(TableSizes.class);
  private static final Duration LONGEST = Duration.ofMinutes(1);
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final int COST_FACTOR = 100;
  private static final Duration WAIT = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** After a measurement that ran out of time, as the next one would too. */
  private static final Duration REST = Duration.ofMinutes(5);

  private static final SpaceSize NOTHING = new SpaceSize(0, 0);

  private final BackendDirectory backends;
  private final Executor executor;
  private final Duration patience;
  private final Map<TableId, Kept> kept = new ConcurrentHashMap<>();
  private final Map<TableId, FutureTask<Kept>> running = new ConcurrentHashMap<>();

  /**
   * @param spaces the size of each measured space
   */
  record Sizes(Map<Integer, SpaceSize> spaces) {
    SpaceSize items() {
      return of(Spaces.ITEMS);
    }

    SpaceSize of(int space) {
      return spaces.getOrDefault(space, NOTHING);
    }
  }

  /**
   * @param sizes null if it was never measured
   */
  private record Kept(Sizes sizes, long untilNanos) {}

  TableSizes(BackendDirectory backends, Executor executor) {
    this(backends, executor, PATIENCE);
  }

  /**
   * @param patience how long a measurement may take
   */
  TableSizes(BackendDirectory backends, Executor executor, Duration patience) {
    this.backends = backends;
    this.executor = executor;
    this.patience = patience;
  }

  /** What is known of a table's sizes; empty if nothing is. */
  Optional<Sizes> of(FoundTable table) {
    return of(table, Deadline.after(WAIT));
  }

  /**
   * The same for one of many tables.
   *
   * @param all until when measurements are waited for, this one and others
   */
  Optional<Sizes> of(FoundTable table, Deadline all) {
    TableId id = table.definition().id();
    Kept last = kept.get(id);
    if (table.status() == TableStatus.DELETING
        || (last != null && last.untilNanos() - System.nanoTime() > 0)) {
      return Optional.ofNullable(last).map(Kept::sizes);
    }
    try {
      FutureTask<Kept> measurement = measurement(table);
      long wait = Math.max(0, Math.min(WAIT.toNanos(), all.remainingNanos()));
      return Optional.of(measurement.get(wait, TimeUnit.NANOSECONDS).sizes());
    } catch (TimeoutException | RejectedExecutionException e) {
      return Optional.ofNullable(last).map(Kept::sizes);
    } catch (ExecutionException e) {
      LOG.info("Table '{}' cannot be measured: {}", table.name(), e.getCause().getMessage());
      return Optional.ofNullable(last).map(Kept::sizes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.ofNullable(last).map(Kept::sizes);
    }
  }

  /** Nothing of a table that is gone is kept. */
  void forget(TableId table) {
    kept.remove(table);
  }

  private FutureTask<Kept> measurement(FoundTable table) {
    TableId id = table.definition().id();
    FutureTask<Kept> fresh = new FutureTask<>(() -> measureAndKeep(table));
    FutureTask<Kept> other = running.putIfAbsent(id, fresh);
    if (other != null) {
      return other;
    }
    try {
      executor.execute(fresh);
    } catch (RejectedExecutionException e) {
      running.remove(id, fresh);
      throw e;
    }
    return fresh;
  }

  private Kept measureAndKeep(FoundTable table) {
    TableId id = table.definition().id();
    Deadline deadline = Deadline.after(patience);
    try {
      long began = System.nanoTime();
      Sizes sizes = measure(table, deadline);
      long now = System.nanoTime();
      long keep =
          Math.max(SHORTEST.toNanos(), Math.min(LONGEST.toNanos(), COST_FACTOR * (now - began)));
      Kept result = new Kept(sizes, now + keep);
      kept.put(id, result);
      return result;
    } catch (StorageException e) {
      if (deadline.hasPassed()) {
        Kept last = kept.get(id);
        kept.put(
            id, new Kept(last == null ? null : last.sizes(), System.nanoTime() + REST.toNanos()));
      }
      throw e;
    } finally {
      running.remove(id);
    }
  }

  private Sizes measure(FoundTable table, Deadline deadline) {
    Map<Integer, SpaceSize> sizes = new HashMap<>();
    TableRevision at = new TableRevision(table.definition().id(), table.revision());
    sizes.put(Spaces.ITEMS, measure(table, at, Spaces.ITEMS, deadline));
    for (IndexDefinition index : table.definition().indexes()) {
      sizes.put(index.space(), measure(table, at, index.space(), deadline));
    }
    return new Sizes(Map.copyOf(sizes));
  }

  private SpaceSize measure(FoundTable table, TableRevision at, int space, Deadline deadline) {
    return backends.unleased(table.instance()).measure(at, space, deadline);
  }
}
