package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link TableStateTransitions} when they are due (DROP-10), and starts and cancels index
 * backfills. All state is in the table definitions, from which {@link #recover} rebuilds the
 * schedule after a restart. Thread-safe.
 */
@Component(service = TransitionScheduler.class)
public final class TransitionScheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TransitionScheduler.class);
  private static final int THREADS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final DefinitionCache definitions;
  private final TableDirectory tables;
  private final BackfillJobs backfills;
  private final TableWatcher watcher;

  private final Scheduler scheduler;

  /** Tables with a scheduled transition. Prevents repeated passes from queuing duplicates. */
  private final Set<TableKey> scheduled = ConcurrentHashMap.newKeySet();

  private final SlowWork<TableKey> slow;

  /** The tables that await a transition. */
  private final Map<TableKey, Transition> pending = new ConcurrentHashMap<>();

  private final TableListener listener;

  private record TableKey(String instance, TableId table) {}

  /**
   * A transition that has not been stored yet.
   *
   * @param table the definition before the transition
   * @param problem why this server's last attempt failed, or empty
   */
  public record Transition(String instance, TableDefinition table, Optional<String> problem) {}

  @Activate
  public TransitionScheduler(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference DefinitionCache definitions,
      @Reference TableDirectory tables,
      @Reference BackfillJobs backfills,
      @Reference TableWatcher watcher,
      @Reference TableLifecycle lifecycle) {
    this(
        backends,
        clock,
        definitions,
        tables,
        backfills,
        watcher,
        new Scheduler(clock, "transition", THREADS),
        lifecycle.listeners());
    lifecycle.onStored(this::watch);
  }

  TransitionScheduler(
      BackendDirectory backends,
      EngineClock clock,
      DefinitionCache definitions,
      TableDirectory tables,
      BackfillJobs backfills,
      TableWatcher watcher,
      Scheduler scheduler,
      TableListener listener) {
    this.backends = backends;
    this.clock = clock;
    this.definitions = definitions;
    this.tables = tables;
    this.backfills = backfills;
    this.watcher = watcher;
    this.scheduler = scheduler;
    this.listener = listener;
    this.slow = new SlowWork<>(clock);
  }

  /** Schedules the transition and the jobs that a table's definition calls for. Does not block. */
  public void watch(String instance, StoredTable table) {
    LocatedTable copy = LocatedTable.of(instance, table);
    watcher.onDefinition(copy);
    scheduleWork(copy);
  }

  private void scheduleWork(LocatedTable copy) {
    if (copy.stored().state() != TableState.LIVE) {
      return;
    }
    String instance = copy.instance();
    TableDefinition definition = copy.definition();
    if (definition.status() == TableStatus.DELETING) {
      return;
    }
    for (IndexDefinition index : definition.indexes()) {
      if (index.status() == IndexStatus.DELETING) {
        backfills.cancel(definition.id(), index.space());
      }
    }
    listener.onDefinition(definition);
    TimeToLive ttl = definition.setting(TimeToLive.SETTING).orElse(null);
    if (ttl != null && ttl.backfilling() && !definition.isMigrating()) {
      backfills.start(instance, definition, ttl);
    }
    if (definition.dueAt() != null) {
      pending.merge(
          new TableKey(instance, definition.id()),
          new Transition(instance, definition, Optional.empty()),
          (known, next) -> known.table().equals(definition) ? known : next);
      schedule(
          instance,
          definition.id(),
          DueTimes.remaining(backends, clock, instance, definition.dueAt()));
    } else {
      for (IndexDefinition index : TableStateTransitions.indexesToBackfill(definition)) {
        backfills.start(instance, definition, index);
      }
    }
  }

  /**
   * Schedules the transitions and jobs of every table of an instance. Blocks.
   *
   * @throws StorageException if the instance cannot list its tables
   */
  void recover(String instance) {
    List<StoredTable> stored;
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      stored = lease.service().tables(Deadline.after(TIMEOUT));
    }
    definitions.decodeAll(instance, stored).values().forEach(this::scheduleWork);
  }

  private void schedule(String instance, TableId table, Duration delay) {
    TableKey key = new TableKey(instance, table);
    if (!scheduled.add(key)) {
      return;
    }
    scheduler.schedule(
        () -> {
          scheduled.remove(key);
          if (!slow.submit(instance, key, attempt -> runTransition(key, attempt))) {
            runTransition(key, Attempt.of(TIMEOUT));
          }
        },
        delay);
  }

  private void runTransition(TableKey key, Attempt attempt) {
    String instance = key.instance();
    TableId table = key.table();
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      Optional<StoredTable> stored = lease.service().describe(table, attempt.deadline());
      if (stored.isPresent() && stored.get().state() == TableState.LIVE) {
        advance(lease.service(), instance, stored.get(), attempt.deadline());
      } else {
        pending.remove(key);
      }
      slow.remove(key);
    } catch (StaleRevisionException e) {
      slow.remove(key);
      schedule(instance, table, Duration.ZERO);
    } catch (StorageException | ServiceException e) {
      slow.recordFailure(key, attempt);
      recordProblem(key, e);
      LOG.info(
          "Cannot advance the status of table {} on '{}'; will retry: {}",
          table,
          instance,
          e.getMessage());
      schedule(instance, table, RETRY_DELAY);
    } catch (RuntimeException e) {
      LOG.error(
          "Unexpected failure while advancing the status of table {} on '{}'", table, instance, e);
      recordProblem(key, e);
      schedule(instance, table, RETRY_DELAY);
    }
  }

  private void advance(
      StorageEngine storage, String instance, StoredTable stored, Deadline deadline) {
    TableDefinition definition = TableDocument.decode(stored.document());
    StoredTable current = stored;
    if (definition.dueAt() != null
        && DueTimes.remaining(backends, clock, instance, definition.dueAt()).isZero()) {
      TableDefinition next = TableStateTransitions.next(definition);
      current =
          storage.alter(
              stored.id(), stored.revision(), TableDocument.encode(next), next.spaces(), deadline);
      tables.update(current, instance);
    }
    pending.remove(new TableKey(instance, stored.id()));
    watch(instance, current);
  }

  private void recordProblem(TableKey key, RuntimeException failure) {
    String problem = String.valueOf(failure.getMessage());
    pending.computeIfPresent(
        key, (_, known) -> new Transition(known.instance(), known.table(), Optional.of(problem)));
  }

  /** Returns the transitions whose last attempt on this server failed. Does not block. */
  public List<Transition> failing() {
    return pending.values().stream().filter(each -> each.problem().isPresent()).toList();
  }

  /** Interrupts the transitions on slow instances. */
  @Deactivate
  @Override
  public void close() {
    scheduler.close();
    slow.close();
  }
}
