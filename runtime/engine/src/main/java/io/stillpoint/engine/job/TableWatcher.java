package io.stillpoint.engine.job;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.InstanceScheduler;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.engine.time.ServingPeriod;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which tables need background work, and tells the {@link TablePoller}s (OPS-18). It
 * surveys each instance with two reads, however many tables that has: the catalog, and the {@link
 * WriteNotices}. It needs neither the metadata store nor a message from another server.
 *
 * <p>No method blocks. Thread-safe.
 */
@Component(service = TableWatcher.class)
public final class TableWatcher implements AutoCloseable {
  /** The time between the surveys of an instance. */
  public static final Duration INTERVAL = Duration.ofSeconds(4);

  private static final Logger LOG = LoggerFactory.getLogger(TableWatcher.class);

  /** A time of day that departs this far from the monotonic clock has been set. */
  private static final Duration CLOCK_STEP = Duration.ofSeconds(5);

  /** How long the notice of a lone write stays open, in case its client sends a few more. */
  private static final Duration CLOSE_DELAY = Duration.ofMillis(250);

  private final BackendDirectory backends;
  private final KnownTimelines knownTimelines;
  private final DefinitionCache definitions;
  private final WriteNotices notices;
  private final EngineClock clock;
  private final Scheduler timer;
  private final InstanceScheduler surveys;
  private final WriteNotices.Listener onWrite = new LocalWrites();
  private final Map<String, Surveyor> surveyors = new ConcurrentHashMap<>();
  private final List<TablePoller<?>> pollers = new CopyOnWriteArrayList<>();

  /** Starts watching. */
  @Activate
  public TableWatcher(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference KnownTimelines knownTimelines,
      @Reference DefinitionCache definitions,
      @Reference WriteNotices notices) {
    this.backends = backends;
    this.knownTimelines = knownTimelines;
    this.definitions = definitions;
    this.notices = notices;
    this.clock = clock;
    surveys = new InstanceScheduler(clock, "survey");
    timer = new Scheduler(clock, "survey", 1);
    timer.repeat(this::survey, INTERVAL, INTERVAL);
    notices.addListener(onWrite);
  }

  /**
   * Starts a task for each table that meets a condition. The caller closes the poller.
   *
   * @param name identifies the threads and the log messages
   * @param factory creates a table's task; like the condition, it must not block
   */
  public <T extends TablePoller.Task> TablePoller<T> newPoller(
      String name, Predicate<TableDefinition> condition, Function<TableDefinition, T> factory) {
    TablePoller<T> poller = new TablePoller<>(name, clock, condition, factory, pollers::remove);
    pollers.add(poller);
    return poller;
  }

  /** Surveys all instances ahead of the schedule. */
  public void survey() {
    for (InstanceState instance : backends.instances()) {
      if (instance.isServing()) {
        surveyors.computeIfAbsent(instance.name(), Surveyor::new).start();
      }
    }
  }

  /** Takes note of a definition that this server has stored or read, ahead of the next survey. */
  public void onDefinition(LocatedTable copy) {
    if (isWatched(copy)) {
      pollers.forEach(poller -> poller.onDefinition(copy));
    }
  }

  /** Makes this server treat a table as being written to, until the next survey. */
  public void wake(TableId table) {
    pollers.forEach(poller -> poller.wake(table));
  }

  private static boolean isWatched(LocatedTable copy) {
    return copy.serves() || copy.isSealed();
  }

  @Deactivate
  @Override
  public void close() {
    notices.removeListener(onWrite);
    timer.close();
    surveys.close();
  }

  private final class LocalWrites implements WriteNotices.Listener {
    @Override
    public void onLoneWrite(String instance, TableId table) {
      pollers.forEach(poller -> poller.onLoneWrite(table));
      surveyors.computeIfAbsent(instance, Surveyor::new).closeNoticesSoon();
    }

    @Override
    public void onWrites(TableId table) {
      wake(table);
    }
  }

  /** Makes the surveys of one instance, one at a time. */
  private final class Surveyor {
    private final String instance;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean closeScheduled = new AtomicBoolean();
    private volatile @Nullable TableRevision lastStamps;
    private @Nullable Survey last;
    private @Nullable ServingPeriod lastPeriod;
    private @Nullable String lastTimeline;

    Surveyor(String instance) {
      this.instance = instance;
    }

    void start() {
      if (running.compareAndSet(false, true)) {
        surveys.schedule(instance, this::run, Duration.ZERO);
      }
    }

    /** Does not wait for the next survey, so that few servers ever see the notices as open. */
    void closeNoticesSoon() {
      TableRevision stamps = lastStamps;
      if (stamps != null && closeScheduled.compareAndSet(false, true)) {
        surveys.schedule(instance, () -> closeNotices(stamps), CLOSE_DELAY);
      }
    }

    private void closeNotices(TableRevision stamps) {
      try {
        notices.closeQuiet(
            instance, stamps, backends.unleased(instance), TableData.defaultDeadline());
      } catch (StorageException | ServiceException e) {
        LOG.debug("Cannot close the write notices of '{}': {}", instance, e.getMessage());
      } finally {
        closeScheduled.set(false);
      }
    }

    private void run() {
      try {
        String timeline = knownTimelines.current(instance);
        ServingPeriod period = backends.servingPeriod(instance);
        Survey survey = read(Objects.equals(timeline, lastTimeline));
        pollers.forEach(poller -> poller.onSurvey(survey));
        last = survey;
        lastPeriod = period;
        lastTimeline = timeline;
      } catch (StorageException | ServiceException e) {
        LOG.debug("Cannot survey the tables of instance '{}': {}", instance, e.getMessage());
      } finally {
        running.set(false);
      }
    }

    private Survey read(boolean sameTimeline) {
      long nanoTime = clock.nanoTime();
      Instant time = clock.instant();
      List<StoredTable> stored = backends.unleased(instance).tables(TableData.defaultDeadline());
      Map<TableId, LocatedTable> catalog = definitions.decodeAll(instance, stored);
      List<LocatedTable> tables =
          catalog.values().stream().filter(TableWatcher::isWatched).toList();
      LocatedTable stamps = catalog.get(SystemTables.STAMPS.id());
      WriteNotices.Activity activity =
          stamps == null
              ? WriteNotices.Activity.NONE
              : exchangeNotices(tables, stamps.stored().at());
      return new Survey(instance, time, nanoTime, tables, activity, sameTimeline && followsLast());
    }

    private WriteNotices.Activity exchangeNotices(List<LocatedTable> tables, TableRevision stamps) {
      lastStamps = stamps;
      Set<TableId> noticed =
          tables.stream()
              .map(LocatedTable::definition)
              .filter(WriteNotices::needsNotice)
              .map(TableDefinition::id)
              .collect(Collectors.toSet());
      return noticed.isEmpty()
          ? WriteNotices.Activity.NONE
          : notices.exchange(
              instance, noticed, stamps, backends.unleased(instance), TableData.defaultDeadline());
    }

    /** Measures from the start of the last survey to the end of this one. */
    private boolean followsLast() {
      if (last == null || lastPeriod == null || lastPeriod.hasEnded()) {
        return false;
      }
      Duration gap = Duration.ofNanos(clock.nanoTime() - last.nanoTime());
      Duration step = Duration.between(last.time().plus(gap), clock.instant()).abs();
      return gap.compareTo(WriteNotices.MAX_READ_GAP) < 0 && step.compareTo(CLOCK_STEP) < 0;
    }
  }
}
