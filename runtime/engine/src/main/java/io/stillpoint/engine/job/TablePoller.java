package io.stillpoint.engine.job;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.InstanceScheduler;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task for each table that meets a condition, for as long as the table is being written to.
 * Once the task has caught up, it sleeps until the next write, change of the definition or due
 * time. An instance that hangs occupies only its own threads.
 *
 * <p>A {@link TableWatcher} creates and informs the poller. Only {@link #close} blocks.
 * Thread-safe.
 *
 * @param <T> the task, which keeps its state between runs
 */
public final class TablePoller<T extends TablePoller.Task> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TablePoller.class);
  private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(4));

  /** As a safety net, a sleeping task runs after one to two times this long. */
  private static final Duration RECHECK_INTERVAL = Duration.ofHours(1);

  private final String name;
  private final EngineClock clock;
  private final Predicate<TableDefinition> condition;
  private final Function<TableDefinition, T> factory;
  private final Consumer<TablePoller<T>> onClosed;
  private final InstanceScheduler scheduler;

  /**
   * Runs the tasks of tables without writes. All of them can wake at once, which must not delay the
   * others.
   */
  private final InstanceScheduler idleScheduler;

  /** By instance and table. Guarded by this, like the fields of the values. */
  private final Map<String, Map<TableId, Polled>> instances = new HashMap<>();

  /** The instances of which a survey has arrived. Guarded by this. */
  private final Set<String> surveyed = new HashSet<>();

  private boolean closed;

  /** The work on one table. Runs of one task never overlap, but a table may have several tasks. */
  public interface Task {
    /**
     * Works for about a second at most. A failed run is repeated.
     *
     * @param copy the table as it was last seen
     * @param idle whether the writes have stopped, so that the task sleeps if it catches up
     */
    NextRun run(TableHandle copy, boolean idle);

    /**
     * Is called before the first run if an earlier survey of the instance had no such table, unlike
     * for the tables that a starting server finds. Must not block.
     */
    default void onNewTable() {}
  }

  /**
   * The state of one table's task.
   *
   * @param problem why the last run failed, or empty
   * @param asleep whether the task waits for a write or a due time
   * @param idleAt the time of the last survey that the task has slept through, or the epoch. It has
   *     dealt with every write that was acknowledged before
   */
  public record Status<T>(
      TableHandle copy, T task, Optional<String> problem, boolean asleep, Instant idleAt) {
    public TableDefinition table() {
      return copy.definition();
    }
  }

  TablePoller(
      String name,
      EngineClock clock,
      Predicate<TableDefinition> condition,
      Function<TableDefinition, T> factory,
      Consumer<TablePoller<T>> onClosed) {
    this.name = name;
    this.clock = clock;
    this.condition = condition;
    this.factory = factory;
    this.onClosed = onClosed;
    scheduler = new InstanceScheduler(clock, name);
    idleScheduler = new InstanceScheduler(clock, name + "-idle");
  }

  /** Returns one status per table: that of its newest copy. */
  public synchronized List<Status<T>> status() {
    Map<TableId, Status<T>> all = new LinkedHashMap<>();
    for (Map<TableId, Polled> tables : instances.values()) {
      tables.forEach((id, polled) -> all.merge(id, polled.status(), this::newer));
    }
    return List.copyOf(all.values());
  }

  /** Returns the status of a table's newest copy. */
  public synchronized Optional<Status<T>> status(TableId table) {
    return copiesOf(table).map(Polled::status).reduce(this::newer);
  }

  private Stream<Polled> copiesOf(TableId table) {
    return instances.values().stream().flatMap(tables -> Stream.ofNullable(tables.get(table)));
  }

  private Status<T> newer(Status<T> one, Status<T> other) {
    return one.table().lineage().cutoverNumber() >= other.table().lineage().cutoverNumber()
        ? one
        : other;
  }

  /** Treats a table as being written to, until the next survey. */
  public synchronized void wake(TableId table) {
    copiesOf(table).forEach(Polled::onLocalChange);
  }

  synchronized void onLoneWrite(TableId table) {
    copiesOf(table).forEach(Polled::onFinishedWrites);
  }

  /**
   * Returns whether recent surveys have found a table, so that a write on any server runs its task.
   */
  public synchronized boolean isWatching(TableId table) {
    return instances.values().stream()
        .map(tables -> tables.get(table))
        .anyMatch(polled -> polled != null && !polled.surveyOverdue.hasPassed());
  }

  /** Has every task check its table again. */
  public synchronized void wakeAll() {
    instances.values().forEach(tables -> tables.values().forEach(Polled::wake));
  }

  synchronized void onDefinition(LocatedTable copy) {
    Polled known = tablesOf(copy.instance()).get(copy.stored().id());
    boolean isNews = known == null || known.copy.stored().revision() < copy.stored().revision();
    if (isNews && condition.test(copy.definition())) {
      Polled polled = findOrAdd(copy);
      polled.copy = copy;
      polled.onLocalChange();
    }
  }

  synchronized void onSurvey(Survey survey) {
    Set<TableId> found = new HashSet<>();
    for (LocatedTable copy : survey.tables()) {
      if (condition.test(copy.definition())) {
        found.add(copy.stored().id());
        findOrAdd(copy).onSurvey(copy, survey);
      }
    }
    tablesOf(survey.instance()).values().stream()
        .filter(polled -> !found.contains(polled.id()) && !polled.hasChangedSince(survey))
        .toList()
        .forEach(Polled::remove);
    surveyed.add(survey.instance());
  }

  private Map<TableId, Polled> tablesOf(String instance) {
    return instances.computeIfAbsent(instance, absent -> new HashMap<>());
  }

  private Polled findOrAdd(LocatedTable copy) {
    return tablesOf(copy.instance()).computeIfAbsent(copy.stored().id(), id -> newPolled(copy));
  }

  private Polled newPolled(LocatedTable copy) {
    Polled polled = new Polled(copy);
    if (surveyed.contains(copy.instance())) {
      polled.task.onNewTable();
    }
    return polled;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    onClosed.accept(this);
    scheduler.close();
    idleScheduler.close();
  }

  /** One copy of a table with its task, which is always either scheduled, running or asleep. */
  private final class Polled {
    private final T task;
    private LocatedTable copy;
    private @Nullable String problem;
    private int failures;

    /** The time of the last survey if that found no open notice; otherwise null. */
    private @Nullable Instant unwrittenAt;

    private Instant idleAt = Instant.EPOCH;
    private Countdown surveyOverdue = clock.after(Duration.ZERO);

    /** The monotonic time at which this server last changed the table, or null. */
    private @Nullable Long changedNanos;

    /** Whether work may have arrived since the current run began. */
    private boolean woken;

    /**
     * Whether writes have ended since the current run began, so that the next run must not queue as
     * idle.
     */
    private boolean hasNewWrites;

    /** Cancels the timer that ends the task's sleep. Null unless it sleeps. */
    private @Nullable Runnable cancelAlarm;

    /** Counts the runs that were scheduled. Only the last one takes place. */
    private long scheduledRuns;

    /** Whether that run waits in the {@link #idleScheduler}. */
    private boolean queuedAsIdle;

    Polled(LocatedTable copy) {
      this.copy = copy;
      task = factory.apply(copy.definition());
    }

    TableId id() {
      return copy.stored().id();
    }

    Status<T> status() {
      return new Status<>(
          copy.toHandle(), task, Optional.ofNullable(problem), cancelAlarm != null, idleAt);
    }

    boolean hasChangedSince(Survey survey) {
      return changedNanos != null && changedNanos - survey.nanoTime() >= 0;
    }

    void onLocalChange() {
      changedNanos = clock.nanoTime();
      unwrittenAt = null;
      wake();
    }

    /** Has the task run once more, without polling for further writes. */
    void onFinishedWrites() {
      hasNewWrites = true;
      wake();
    }

    private boolean isUrgent() {
      return unwrittenAt == null || hasNewWrites;
    }

    void onSurvey(LocatedTable found, Survey survey) {
      surveyOverdue = clock.after(WriteNotices.MAX_READ_GAP);
      if (hasChangedSince(survey)) {
        return;
      }
      boolean written = survey.notices().open().contains(id());
      boolean redefined = !found.stored().equals(copy.stored());
      copy = found;
      unwrittenAt = written ? null : survey.time();
      if (survey.notices().newlyClosed().contains(id())) {
        onFinishedWrites();
      } else if (scheduledRuns == 0 || written || redefined || !survey.gapless()) {
        wake();
      } else if (cancelAlarm != null) {
        idleAt = survey.time();
      }
    }

    void wake() {
      synchronized (TablePoller.this) {
        woken = true;
        if (cancelAlarm != null) {
          cancelAlarm.run();
          cancelAlarm = null;
          runAfter(Duration.ZERO);
        } else if (scheduledRuns == 0 || (queuedAsIdle && isUrgent())) {
          runAfter(Duration.ZERO);
        }
      }
    }

    void remove() {
      tablesOf(copy.instance()).remove(id(), this);
      // The run finds that it was removed, and no timer keeps the task in memory.
      wake();
    }

    void runAfter(Duration delay) {
      long number = ++scheduledRuns;
      queuedAsIdle = !isUrgent();
      (queuedAsIdle ? idleScheduler : scheduler)
          .schedule(copy.instance(), () -> run(number), delay);
    }

    private void run(long number) {
      TableHandle table;
      boolean idle;
      synchronized (TablePoller.this) {
        if (number != scheduledRuns || !equals(tablesOf(copy.instance()).get(id()))) {
          return;
        }
        table = copy.toHandle();
        idle = unwrittenAt != null;
        woken = false;
        hasNewWrites = false;
        queuedAsIdle = false;
      }
      try {
        onSuccess(task.run(table, idle), idle);
      } catch (RuntimeException | Error e) {
        // Also catch Error: without another run, the table's work would stop for good.
        onFailure(e);
      }
    }

    private void onSuccess(NextRun next, boolean wasIdle) {
      synchronized (TablePoller.this) {
        problem = null;
        failures = 0;
        Duration due = next.whileIdle();
        if (due == null || !wasIdle || woken) {
          runAfter(next.whileWritten());
          return;
        }
        idleAt = requireNonNull(unwrittenAt);
        Duration recheck =
            RECHECK_INTERVAL.plusSeconds(
                Math.floorMod(id().hashCode(), RECHECK_INTERVAL.toSeconds()));
        cancelAlarm =
            scheduler.schedule(copy.instance(), this::wake, Collections.min(List.of(due, recheck)));
      }
    }

    private void onFailure(Throwable failure) {
      synchronized (TablePoller.this) {
        if (failure instanceof ServiceException error
            && error.type() == ErrorType.RESOURCE_NOT_FOUND) {
          remove();
          return;
        }
        if (problem == null && !closed) {
          LOG.info(
              "The {} of table '{}' will retry: {}",
              name,
              copy.stored().name(),
              failure.toString());
        }
        problem = Throwables.message(failure);
        runAfter(RETRY.delay(failures++));
      }
    }
  }
}
