package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableLineage;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.Throwables;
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
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures and caches the item counts and byte sizes of tables and indexes.
 *
 * <p>DynamoDB updates these figures about every six hours. Here a result stays fresh for {@value
 * #COST_FACTOR} times as long as it took to measure, from one second to one minute. Measurements
 * run in the background. A caller waits briefly and then falls back to the previous result.
 * Thread-safe.
 */
@Component(service = TableSizes.class)
public final class TableSizes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableSizes.class);
  private static final Duration MAX_TTL = Duration.ofMinutes(1);
  private static final Duration MIN_TTL = Duration.ofSeconds(1);
  private static final int COST_FACTOR = 100;
  private static final int THREADS = 3;

  /**
   * An empty table is usually new and about to be loaded, and slow only because the JVM is cold.
   */
  private static final int EMPTY_COST_FACTOR = 2;

  private static final Duration MAX_WAIT = Duration.ofMillis(200);

  /** Replaces {@link #MAX_WAIT} if there is no previous result to fall back to. */
  private static final Duration MAX_FIRST_WAIT = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Delay after a measurement times out, since an immediate retry would probably time out too. */
  private static final Duration TIMEOUT_COOLDOWN = Duration.ofMinutes(5);

  private static final SpaceSize EMPTY = new SpaceSize(0, 0);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final Executor executor;
  private final Duration timeout;
  private final Map<TableId, Measurement> measurements = new ConcurrentHashMap<>();
  private final Map<TableId, FutureTask<Measurement>> running = new ConcurrentHashMap<>();

  /** The sizes of a table's spaces, by space number. An unmeasured space counts as empty. */
  public record Sizes(Map<Integer, SpaceSize> spaces) {
    public SpaceSize items() {
      return of(Spaces.ITEMS);
    }

    public SpaceSize of(int space) {
      return spaces.getOrDefault(space, EMPTY);
    }
  }

  /** A cached result. {@code sizes} is null if no measurement has succeeded yet. */
  private record Measurement(@Nullable Sizes sizes, TableLineage lineage, long staleAtNanos) {
    /**
     * Returns the sizes for use after they have become stale. An empty table may have been loaded.
     */
    Optional<Sizes> fallback() {
      return Optional.ofNullable(sizes).filter(known -> !known.items().equals(EMPTY));
    }
  }

  /** Measures on threads of its own, because a measurement must not delay other work. */
  @Activate
  public TableSizes(@Reference BackendDirectory backends, @Reference EngineClock clock) {
    this(backends, clock, new Scheduler(clock, "measure", THREADS), TIMEOUT);
  }

  /** Measures on the given executor, and closes it if it is a {@link Scheduler}. */
  TableSizes(BackendDirectory backends, EngineClock clock, Executor executor, Duration timeout) {
    this.backends = backends;
    this.clock = clock;
    this.executor = executor;
    this.timeout = timeout;
  }

  /** Returns the latest sizes, or empty if the table has not been measured yet. */
  public Optional<Sizes> of(TableInfo table) {
    Measurement last = measurements.get(table.definition().id());
    return of(
        table,
        Deadline.after(last != null && last.fallback().isPresent() ? MAX_WAIT : MAX_FIRST_WAIT));
  }

  /** Returns the latest sizes, waiting no longer than a deadline that several lookups can share. */
  public Optional<Sizes> of(TableInfo table, Deadline waitDeadline) {
    TableId id = table.definition().id();
    // A size from before a cutover describes another copy, and may be arbitrarily old.
    Measurement last =
        measurements.computeIfPresent(
            id,
            (key, known) -> known.lineage().equals(table.definition().lineage()) ? known : null);
    if (table.status() == TableStatus.DELETING
        || table.isPending()
        || (last != null && last.staleAtNanos() - clock.nanoTime() > 0)) {
      return Optional.ofNullable(last).map(Measurement::sizes);
    }
    try {
      FutureTask<Measurement> measurement = startOrJoin(table);
      long wait = Math.max(0, waitDeadline.remainingNanos());
      return Optional.of(requireNonNull(measurement.get(wait, TimeUnit.NANOSECONDS).sizes()));
    } catch (TimeoutException | RejectedExecutionException e) {
      return Optional.ofNullable(last).flatMap(Measurement::fallback);
    } catch (ExecutionException e) {
      LOG.info("Cannot measure table '{}': {}", table.name(), Throwables.cause(e).getMessage());
      return Optional.ofNullable(last).flatMap(Measurement::fallback);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.ofNullable(last).flatMap(Measurement::fallback);
    }
  }

  /** Discards the sizes of a deleted table. */
  public void invalidate(TableId table) {
    measurements.remove(table);
  }

  @Deactivate
  @Override
  public void close() {
    if (executor instanceof Scheduler own) {
      own.close();
    }
  }

  private FutureTask<Measurement> startOrJoin(TableInfo table) {
    TableId id = table.definition().id();
    FutureTask<Measurement> fresh = new FutureTask<>(() -> measureAndCache(table));
    FutureTask<Measurement> other = running.putIfAbsent(id, fresh);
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

  private Measurement measureAndCache(TableInfo table) {
    TableId id = table.definition().id();
    Deadline deadline = Deadline.after(timeout);
    try {
      long start = clock.nanoTime();
      Sizes sizes = measure(table, deadline);
      long now = clock.nanoTime();
      int factor = sizes.items().equals(EMPTY) ? EMPTY_COST_FACTOR : COST_FACTOR;
      long ttlNanos = Math.clamp(factor * (now - start), MIN_TTL.toNanos(), MAX_TTL.toNanos());
      Measurement result = new Measurement(sizes, table.definition().lineage(), now + ttlNanos);
      measurements.put(id, result);
      return result;
    } catch (StorageException e) {
      if (deadline.hasPassed()) {
        Measurement last = measurements.get(id);
        measurements.put(
            id,
            new Measurement(
                last == null ? null : last.fallback().orElse(null),
                table.definition().lineage(),
                clock.nanoTime() + TIMEOUT_COOLDOWN.toNanos()));
      }
      throw e;
    } finally {
      running.remove(id);
    }
  }

  private Sizes measure(TableInfo table, Deadline deadline) {
    Map<Integer, SpaceSize> sizes = new HashMap<>();
    TableRevision at = new TableRevision(table.definition().id(), table.revision());
    sizes.put(Spaces.ITEMS, measure(table, at, Spaces.ITEMS, deadline));
    for (IndexDefinition index : table.definition().indexes()) {
      sizes.put(index.space(), measure(table, at, index.space(), deadline));
    }
    return new Sizes(Map.copyOf(sizes));
  }

  private SpaceSize measure(TableInfo table, TableRevision at, int space, Deadline deadline) {
    return backends.unleased(table.instance()).measure(at, space, deadline);
  }
}
