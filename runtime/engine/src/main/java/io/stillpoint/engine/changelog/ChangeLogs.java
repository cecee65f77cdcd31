package io.stillpoint.engine.changelog;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.job.NextRun;
import io.stillpoint.engine.job.TablePoller;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.ServingPeriod;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives access to the change logs of serving and of sealed tables, and sequences and trims them in
 * the background. Thread-safe.
 */
@Component(service = ChangeLogs.class, immediate = true)
public final class ChangeLogs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeLogs.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * The pause between passes, which grows while the outbox is empty. Readers do not wait for it.
   */
  private static final Backoff PAUSE = new Backoff(INTERVAL, Duration.ofSeconds(4));

  /** The pause while the log grows quickly. It keeps the commits, which writers wait for, small. */
  private static final Duration BUSY_PAUSE = Duration.ofMillis(50);

  private static final int BUSY_CHUNKS = 3;

  private static final Duration TRIM_INTERVAL = Duration.ofMinutes(1);
  private static final Duration MAX_LAG = Duration.ofMinutes(1);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final TableDirectory tables;
  private final TableLocator locator;
  private final RegistryCache registrations;
  private final TableAccess access;
  private final Sequencer sequencer;
  private final TablePoller<Maintenance> poller;
  private final LoadingCache<TableId, HeadLocator> locators =
      Caffeine.newBuilder()
          .expireAfterAccess(Duration.ofHours(1))
          .executor(Runnable::run)
          .build(table -> new HeadLocator());

  @Activate
  public ChangeLogs(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference DeletionClock deletionClock,
      @Reference TableDirectory tables,
      @Reference TableLocator locator,
      @Reference RegistryCache registrations,
      @Reference WriteNotices notices,
      @Reference TableWatcher watcher) {
    this.backends = backends;
    this.clock = clock;
    this.tables = tables;
    this.locator = locator;
    this.registrations = registrations;
    access = new TableAccess(backends, tables, notices);
    sequencer = new Sequencer(clock, deletionClock);
    poller =
        watcher.newPoller(
            "sequencer",
            table -> table.setting(ChangeLogSettings.SETTING).isPresent(),
            Maintenance::new);
  }

  /** Returns the current period of a log's instance. Does not block. */
  public ServingPeriod servingPeriod(ChangeLog log) {
    return backends.servingPeriod(log.table().instance());
  }

  public Sequencer sequencer() {
    return sequencer;
  }

  /**
   * Runs a request's callback on a table's log, with the retries and errors of {@link
   * TableAccess#withTable}.
   */
  public <T> T withLog(TableRef ref, CallContext context, Function<ChangeLog, T> call) {
    return withLog(ref, () -> context, call);
  }

  /** Runs background work on a table's log. Each backend call has its own deadline. */
  public <T> T withLog(TableDefinition expected, Function<ChangeLog, T> call) {
    return withLog(
        TableRef.of(expected.name()),
        () -> CallContext.forBackground(expected.account(), TableData.defaultDeadline()),
        log -> {
          if (!log.table().id().equals(expected.id())) {
            // Let the backend reject the route if it leads to an earlier table with this name.
            log.head();
            throw TableDirectory.notFound();
          }
          return call.apply(log);
        });
  }

  private <T> T withLog(TableRef ref, Supplier<CallContext> contexts, Function<ChangeLog, T> call) {
    Supplier<Deadline> deadlines = () -> contexts.get().deadline();
    try {
      return access.withTableBlocking(
          ref,
          contexts.get(),
          (table, storage) ->
              call.apply(
                  new ChangeLog(
                      new LogEntries(table, storage, deadlines), locators.get(table.id()))));
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      LocatedTable sealed = findSealed(ref, contexts.get()).orElseThrow(() -> e);
      try (Lease<StorageEngine> lease = backends.lease(sealed.instance(), deadlines.get())) {
        return call.apply(new ChangeLog(sealed.toHandle(), lease.service(), deadlines));
      } catch (StaleRevisionException changed) {
        throw findSealed(ref, contexts.get()).isEmpty()
            ? e
            : ClientMessages.retryable("The table is being deleted. Send the request again.");
      }
    }
  }

  /**
   * Changes the settings of a table's log, also during a swap. Blocks, and fails like {@link
   * #withLog(TableDefinition, Function)}.
   *
   * @param change may be applied again to a newer definition
   */
  public void updateSettings(TableDefinition table, UnaryOperator<ChangeLogSettings> change) {
    withLog(table, log -> update(log, change.apply(log.settings())))
        .ifPresent(altered -> tables.update(altered.stored(), altered.instance()));
  }

  /** Returns the altered table, or empty if the settings are the current ones. */
  private static Optional<LocatedTable> update(ChangeLog log, ChangeLogSettings settings) {
    if (log.table().definition().isPaused()) {
      throw new StaleRevisionException("The table is paused for a cutover", log.table().revision());
    }
    if (settings.equals(log.settings())) {
      // Let the backend confirm that they are current.
      log.head();
      return Optional.empty();
    }
    return Optional.of(new LogLifecycle(log.entries()).store(settings));
  }

  /**
   * Deletes the log of a table, which may be sealed, and forgets its disabled streams. Blocks, and
   * can be repeated. Returns the new definition.
   *
   * @throws ServiceException VALIDATION if the log is in use
   */
  public TableDefinition erase(String account, TableRef ref) {
    Supplier<CallContext> contexts =
        () -> CallContext.forBackground(account, TableData.defaultDeadline());
    LocatedTable closed = withLog(ref, contexts, log -> new LogLifecycle(log.entries()).end());
    tables.update(closed.stored(), closed.instance());
    // A sealed table is now dropped as a whole.
    if (closed.isLive()) {
      erase(closed.definition(), Spaces.PENDING);
      erase(closed.definition(), Spaces.STREAM);
    }
    return closed.definition();
  }

  private void erase(TableDefinition table, int space) {
    Optional<EntryKey> next = Optional.of(EntryKey.LEAST);
    while (next.isPresent()) {
      EntryKey from = next.get();
      next = withLog(table, log -> new LogLifecycle(log.entries()).erase(space, from));
    }
  }

  /**
   * Returns the account's table with a name, if it is {@linkplain LocatedTable#isSealed sealed}.
   */
  public Optional<LocatedTable> findSealed(TableRef ref, CallContext context) {
    Optional<LocatedTable> sealed =
        registrations
            .find(context.account(), ref.name(), context.deadline())
            .flatMap(row -> locator.locate(row, context.deadline()))
            .filter(LocatedTable::isSealed);
    sealed.ifPresent(table -> context.authorize(table.definition()));
    return sealed;
  }

  /**
   * Returns, for each table with a log, an upper bound for the age of the writes that are not in it
   * yet. Does not block.
   */
  public Map<TableDefinition, Duration> lags() {
    return poller.status().stream().collect(Collectors.toMap(TablePoller.Status::table, this::lag));
  }

  /**
   * Describes, for an operator, each log that is over a minute behind or whose upkeep fails. Does
   * not block.
   */
  public List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (TablePoller.Status<Maintenance> status : poller.status()) {
      String log = "The change log of table '" + status.table().name() + "' ";
      Duration lag = lag(status);
      String upkeepProblem = status.task().upkeepProblem;
      if (lag.compareTo(MAX_LAG) > 0) {
        problems.add(
            (log + "is " + lag.toSeconds() + " s behind. " + status.problem().orElse("")).strip());
      } else if (upkeepProblem != null) {
        problems.add(log + "keeps growing, because it cannot be trimmed. " + upkeepProblem);
      }
    }
    return problems;
  }

  /** Returns for how long each log has been trimmed without getting done. Does not block. */
  public Map<TableDefinition, Duration> trimLags() {
    Instant now = sequencer.clock().instant();
    return poller.status().stream()
        .collect(
            Collectors.toMap(
                TablePoller.Status::table,
                status ->
                    Duration.between(
                        Objects.requireNonNullElse(status.task().trimmingSince, now), now)));
  }

  private Duration lag(TablePoller.Status<Maintenance> status) {
    Instant until = Collections.max(List.of(status.idleAt(), status.task().sequencedUntil));
    return Duration.between(until, sequencer.clock().instant());
  }

  @Deactivate
  @Override
  public void close() {
    poller.close();
  }

  /**
   * The background work on one log. It sequences: it moves the records that writers have committed
   * from the outbox to the log. As upkeep, it trims expired chunks, and raises the floor of the
   * {@link Outbox} so that scans need not step over deleted entries.
   */
  private final class Maintenance implements TablePoller.Task {
    private final TableDefinition table;
    private volatile Instant sequencedUntil = sequencer.clock().instant();
    private final FloorSchedule floors = new FloorSchedule(clock);
    private final YoungChunks youngChunks = new YoungChunks(clock);
    private Countdown nextTrim = clock.after(TRIM_INTERVAL);

    /**
     * Spaces out failing upkeep, because each attempt to raise the floor can hold up the table's
     * writers.
     */
    private Countdown nextUpkeep = clock.after(Duration.ZERO);

    /** When the current series of trims began; null if the last one left nothing to trim. */
    private volatile @Nullable Instant trimmingSince;

    /** Why the last upkeep failed, or null. */
    private volatile @Nullable String upkeepProblem;

    /** The end of the log, as a chunk number, when the last run began. */
    private long lastEnd;

    /** The number of consecutive runs that found no new record. */
    private int idlePasses;

    Maintenance(TableDefinition table) {
      this.table = table;
    }

    @Override
    public void onNewTable() {
      youngChunks.observeEmptyLog();
    }

    @Override
    public NextRun run(TableHandle copy, boolean idle) {
      return withLog(table, log -> maintain(log, idle));
    }

    private NextRun maintain(ChangeLog log, boolean idle) {
      Instant start = sequencer.clock().instant();
      LogHead head = log.head();
      Outbox outbox = log.outbox();
      // After the floor has risen, even an empty outbox needs a pass, to move the low-water mark.
      boolean nothingToSequence =
          outbox.isMarkAtFloor(head) && outbox.oldestUnsequenced(head).isEmpty();
      // Stream readers and other servers also empty the outbox, so an idle log must not have grown.
      long newChunks = head.next() - lastEnd;
      lastEnd = head.next();
      youngChunks.observe(head);
      idlePasses = nothingToSequence && newChunks == 0 ? idlePasses + 1 : 0;

      boolean caughtUp = nothingToSequence || sequencer.catchUp(log, Deadline.after(INTERVAL));
      sequencedUntil =
          caughtUp
              ? start
              : outbox
                  .oldestUnsequenced(head)
                  .map(key -> WriteTimes.toInstant(key.time()))
                  .orElse(start);

      // A sealed log must not change while it is copied.
      boolean sealed = log.table().definition().status() == TableStatus.DELETING;
      boolean moreUpkeep = false;
      if (!sealed && nextUpkeep.hasPassed()) {
        moreUpkeep = raiseFloorOrTrim(log, head);
      }
      if (!caughtUp || moreUpkeep) {
        return NextRun.after(Duration.ZERO);
      }
      if (idle && nothingToSequence && upkeepProblem == null && !awaitsNewFloor(log, head)) {
        idlePasses = 0;
        youngChunks.sleep();
        return NextRun.caughtUp(INTERVAL, sealed ? NextRun.NEVER : untilTrim(log));
      }
      boolean busy = !nothingToSequence && newChunks >= BUSY_CHUNKS;
      return NextRun.after(busy ? BUSY_PAUSE : PAUSE.delay(idlePasses));
    }

    private boolean awaitsNewFloor(ChangeLog log, LogHead head) {
      return FloorSchedule.isWorthwhile(head)
          && !backends.purgesDeletedEntries(log.table().instance());
    }

    /** Returns the time until the oldest chunk expires. */
    private Duration untilTrim(ChangeLog log) {
      LogHead head = log.head();
      if (head.first() == head.next()) {
        return NextRun.NEVER;
      }
      long oldest = log.chunks(head.first(), head.first() + 1, Fetch.HEADERS).get(0).time();
      Instant expiry = WriteTimes.toInstant(oldest).plus(sequencer.retention(log));
      return Collections.max(
          List.of(nextTrim.remaining(), Duration.between(sequencer.clock().instant(), expiry)));
    }

    /** Returns whether the next run should follow at once. */
    private boolean raiseFloorOrTrim(ChangeLog log, LogHead head) {
      upkeepProblem = null;
      try {
        boolean deletedEntriesSlowReads = !backends.purgesDeletedEntries(log.table().instance());
        boolean swapping = log.table().definition().swap() != null;
        boolean floorDue = deletedEntriesSlowReads && floors.isDue(head, idlePasses, swapping);
        if (floorDue && log.outbox().raiseFloor(head)) {
          // That has changed the table's revision, so this view of the log is stale.
          return true;
        }
        if (nextTrim.hasPassed()) {
          trimmingSince = Objects.requireNonNullElse(trimmingSince, sequencer.clock().instant());
          boolean moreToTrim = sequencer.trim(log, youngChunks.first());
          if (!moreToTrim) {
            trimmingSince = null;
            nextTrim = clock.after(TRIM_INTERVAL);
          }
        }
        return nextTrim.hasPassed();
      } catch (TransientException | OutcomeUnknownException | DamagedEntryException e) {
        LOG.warn(
            "Cannot fence or trim the change log of table '{}'; will retry in a minute: {}",
            table.name(),
            e.getMessage());
        upkeepProblem = String.valueOf(e.getMessage());
        nextUpkeep = clock.after(TRIM_INTERVAL);
        return false;
      }
    }
  }
}
