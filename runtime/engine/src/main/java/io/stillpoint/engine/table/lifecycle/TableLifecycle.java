package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.UpdateRule;
import io.stillpoint.engine.changelog.DeletedStreams;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.TableChange;
import io.stillpoint.server.hook.StepListener;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, updates and deletes tables in a way that survives a crash at any point (RT-11).
 *
 * <p>A creation or deletion takes four steps: record an intent that reserves the name, change the
 * backend, change the name registry, and complete the intent. Every step is idempotent, so recovery
 * rolls forward by repeating all steps of an active intent.
 *
 * <p>A request waits only briefly for the table's instance. If that is slow, the request succeeds
 * on the strength of its intent, which {@link TableFinder} shows to clients until the poller has
 * finished the work.
 *
 * <p>Methods block. They throw {@code ServiceException}, or {@code StorageException} if a backend
 * rejected a call and nothing changed. Thread-safe.
 */
@Component(service = TableLifecycle.class)
public final class TableLifecycle implements AutoCloseable {
  /** The steps of a creation or deletion, in order. */
  public enum Step {
    INTENT,
    BACKEND,
    REGISTRY,
    COMPLETE
  }

  private static final Logger LOG = LoggerFactory.getLogger(TableLifecycle.class);
  private static final Duration INTENT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Retry UNTIL_FINISHED =
      Retry.onResult().withBackoff(new Backoff(Duration.ofMillis(2), Duration.ofMillis(100)));

  private final NameRegistry registry;
  private final PlacementRules placementRules;

  private final EngineClock clock;
  private final TableLocator locator;
  private final IntentTracker intents;
  private final DeletedStreams deletedStreams;
  private final TableDeletion deletion;
  private final TableCreation creation;
  private final TableAlteration alteration;
  private final TableListeners listeners = new TableListeners();
  private final Object limitedCreation = new Object();
  private volatile ToLongFunction<String> maxTables = account -> 0;

  @Activate
  public TableLifecycle(
      @Reference BackendDirectory backends,
      @Reference JobBudget budget,
      @Reference EngineClock clock,
      @Reference DeletionClock deletionClock,
      @Reference Metadata metadata,
      @Reference KnownTimelines timelines,
      @Reference NameRegistry registry,
      @Reference PlacementRules placementRules,
      @Reference TableDirectory tables,
      @Reference TableLocator locator) {
    this(
        backends,
        budget,
        clock,
        deletionClock,
        metadata,
        timelines,
        registry,
        placementRules,
        tables,
        locator,
        StepListener.none(),
        IntentTakeoverPolicy.DEFAULT_DELAY);
  }

  /**
   * Creates a lifecycle with test hooks.
   *
   * @param onStep called after each step, so that tests can simulate a crash
   * @param takeoverDelay how long to wait before resuming another server's intent
   */
  TableLifecycle(
      BackendDirectory backends,
      JobBudget budget,
      EngineClock clock,
      DeletionClock deletionClock,
      Metadata metadata,
      KnownTimelines timelines,
      NameRegistry registry,
      PlacementRules placementRules,
      TableDirectory tables,
      TableLocator locator,
      StepListener<Step> onStep,
      Duration takeoverDelay) {
    this.registry = registry;
    this.placementRules = placementRules;

    this.clock = clock;
    this.locator = locator;
    this.intents = new IntentTracker(clock, metadata, timelines, onStep, takeoverDelay);
    this.deletedStreams = new DeletedStreams(backends, budget, clock, deletionClock, metadata);
    this.deletion =
        new TableDeletion(
            backends, clock, registry, tables, locator, intents, deletedStreams, listeners);
    this.creation = new TableCreation(backends, clock, registry, intents, deletion);
    this.alteration = new TableAlteration(backends, registry, tables, locator, intents);
  }

  /** Sets the listener to notify when an intent is left for {@link #resume(Deadline)}. */
  void onDeferred(Runnable listener) {
    intents.onDeferred(listener);
  }

  /** Sets the listener that receives the instance and table after each creation or update. */
  void onStored(BiConsumer<String, StoredTable> listener) {
    intents.setStoredListener(listener);
  }

  public TableListeners listeners() {
    return listeners;
  }

  public DeletedStreams deletedStreams() {
    return deletedStreams;
  }

  /** Interrupts the work on slow instances. */
  @Deactivate
  @Override
  public void close() {
    intents.slow().close();
  }

  /** Sets the rule for the {@link TableChange}s of an API operation. */
  public void defineUpdate(String operation, UpdateRule rule) {
    alteration.define(operation, rule);
  }

  /** Returns the definition that {@link #update} would store. Does not block. */
  public TableDefinition plan(TableInfo table, TableChange change) {
    return alteration.plan(table, change.operation(), change.body());
  }

  /**
   * Changes a table's definition atomically.
   *
   * @return the changed table, which is {@linkplain TableInfo#isPending pending} if its instance is
   *     slow
   * @throws ServiceException RESOURCE_IN_USE during a swap; SERVICE_UNAVAILABLE during a pending
   *     update
   * @throws io.stillpoint.api.error.StaleRevisionException if the table has changed since it was
   *     read; nothing was changed
   */
  public TableInfo update(TableInfo table, TableChange change, Deadline deadline) {
    if (change instanceof PolicyRequest request && request.policy() != null) {
      placementRules.requirePolicySupport(deadline);
    }
    return alteration.update(table, change, deadline);
  }

  /**
   * Creates a table, or leaves that to the poller if its instance is slow.
   *
   * @param definition a definition with the status CREATING
   * @throws ServiceException RESOURCE_IN_USE if the name is taken; LIMIT_EXCEEDED if the account
   *     may have no more tables
   */
  public void create(TableDefinition definition, String instance, Deadline deadline) {
    if (registry.find(definition.account(), definition.name(), deadline).isPresent()) {
      throw TableErrors.exists(definition.name());
    }
    if (AttachedPolicy.existsIn(definition)) {
      placementRules.requirePolicySupport(deadline);
    }
    placementRules.prepareForTable(instance, deadline);
    long limit = maxTables.applyAsLong(definition.account());
    if (limit == 0) {
      creation.create(definition, instance, deadline);
      return;
    }
    synchronized (limitedCreation) {
      if (countTables(definition.account(), (int) limit, deadline) >= limit) {
        throw new ServiceException(
            ErrorType.LIMIT_EXCEEDED,
            "Subscriber limit exceeded: There is a limit of " + limit + " tables per subscriber");
      }
      creation.create(definition, instance, deadline);
    }
  }

  /** Reads the intents first, because a creation registers its table before its intent ends. */
  private int countTables(String account, int limit, Deadline deadline) {
    Set<String> names = new HashSet<>();
    for (TableIntent intent : activeIntents(deadline)) {
      if (intent.kind() == TableIntent.Kind.CREATE
          && intent.definition().account().equals(account)) {
        names.add(intent.definition().name());
      }
    }
    registry.list(account, "", limit, deadline).forEach(row -> names.add(row.name()));
    return names.size();
  }

  /** Sets the function that returns how many tables an account may have, or 0 for any number. */
  public void limitTables(ToLongFunction<String> limit) {
    maxTables = limit;
  }

  /**
   * Starts deleting a table. The name stays registered until the deletion is due, the change log is
   * saved and the backend has dropped all data.
   *
   * @param table the table as the caller validated it
   * @param due the earliest time at which the table may disappear
   * @throws ServiceException RESOURCE_IN_USE if the table is being created, updated or deleted
   * @throws io.stillpoint.api.error.StaleRevisionException if the table has changed since it was
   *     validated; nothing was deleted
   */
  public void delete(TableInfo table, Instant due) {
    deletion.delete(table, due);
    intents.deferToPoller();
  }

  /**
   * Like {@link #delete}, but also frees the names on this thread, instead of queuing for the
   * poller. The poller finishes whatever is left at the deadline.
   */
  public void deleteNow(List<TableInfo> tables, Deadline deadline) {
    try {
      // Start all first, so that a backend can drop large tables together.
      List<TableIntent> started =
          tables.stream().map(table -> deletion.delete(table, clock.instant())).toList();
      started.forEach(
          intent -> UNTIL_FINISHED.callUntil(deadline, () -> tryFinish(intent), done -> done));
    } finally {
      intents.deferToPoller();
    }
  }

  private boolean tryFinish(TableIntent intent) {
    try {
      return claimAndResume(intent, Attempt.of(INTENT_TIMEOUT)) == null
          && !intents.isActive(intent, defaultDeadline());
    } catch (StorageException | ServiceException e) {
      // The deletion is accepted, so its request must not fail.
      return false;
    }
  }

  /** Returns why this server's last attempt at an intent failed. */
  public Optional<String> problem(TableIntent intent) {
    return intents.problem(intent).or(() -> deletion.waitReason(intent));
  }

  /** Returns the last known {@link #activeIntents}. Does not block. */
  List<TableIntent> lastActiveIntents() {
    return intents.lastActive();
  }

  /** Returns the creations, updates and deletions in progress on all servers. */
  public List<TableIntent> activeIntents(Deadline deadline) {
    return intents.active(deadline);
  }

  /**
   * Resumes interrupted operations and finishes deletions that are due.
   *
   * @param deadline the deadline for listing the intents
   * @return when to call again, or empty if no work remains
   */
  Optional<Instant> resume(Deadline deadline) {
    Instant next = null;
    Set<String> timedOutInstances = new HashSet<>();
    for (TableIntent intent : deletion.refreshIntents(deadline)) {
      Instant retryAt = resumeOrPostpone(intent, timedOutInstances);
      if (retryAt != null && (next == null || retryAt.isBefore(next))) {
        next = retryAt;
      }
    }
    return Optional.ofNullable(next);
  }

  /**
   * Resumes an intent on this thread, unless it must wait or is known to be slow.
   *
   * @param timedOutInstances the instances that have used up an attempt's time in this pass. This
   *     method adds to them, and postpones their other intents
   * @return when to look at the intent again, or null if it is complete or already claimed
   */
  private @Nullable Instant resumeOrPostpone(TableIntent intent, Set<String> timedOutInstances) {
    Duration takeoverDelay = intents.remainingDelay(intent);
    if (!takeoverDelay.isZero()) {
      // The server that started the intent may still be working on it.
      return clock.instant().plus(takeoverDelay);
    }
    Instant soon = clock.instant().plus(RETRY_DELAY);
    // An intent that was slow before runs on its instance's own threads, with more time.
    boolean runsInBackground =
        intents
            .slow()
            .submit(intent.instance(), intent.key(), slow -> claimAndResume(intent, slow));
    if (runsInBackground || timedOutInstances.contains(intent.instance())) {
      return soon;
    }
    // Each intent gets its own deadline, so that a slow instance does not starve the others.
    Attempt attempt = Attempt.of(INTENT_TIMEOUT);
    Instant retryAt = claimAndResume(intent, attempt);
    if (attempt.deadline().hasPassed()) {
      timedOutInstances.add(intent.instance());
    }
    return retryAt;
  }

  /** Returns the time of the next attempt, or null if the intent is complete or already claimed. */
  private @Nullable Instant claimAndResume(TableIntent intent, Attempt attempt) {
    if (deletion.isWaitingUntilDue(intent)) {
      return intent.due();
    }
    if (!intents.claim(intent)) {
      return null;
    }
    try {
      // Recheck: since the listing, the intent may have completed and its table been deleted.
      Instant next =
          intents.isActive(intent, defaultDeadline()) ? resume(intent, attempt.deadline()) : null;
      intents.recordSuccess(intent);
      return next == null && intents.hasFailedToComplete(intent)
          ? clock.instant().plus(RETRY_DELAY)
          : next;
    } catch (StorageException | ServiceException e) {
      intents.recordFailure(intent, attempt, e);
      return clock.instant().plus(RETRY_DELAY);
    } finally {
      intents.release(intent);
    }
  }

  /**
   * Returns whether the instance has done its part of an intent, so that the rest must follow. If
   * not, a revived intent could recreate a deleted table, undo a later update, or apply a rejected
   * deletion.
   */
  private boolean isHalfDone(TableIntent intent, Deadline deadline) {
    return switch (intent.kind()) {
      case CREATE -> isIntact(intent, deadline);
      case UPDATE -> false;
      case DELETE -> !isIntact(intent, deadline);
    };
  }

  private boolean isIntact(TableIntent intent, Deadline deadline) {
    return locator
        .describe(intent.instance(), intent.table(), deadline)
        .filter(table -> table.isLive() && !table.isSealed())
        .isPresent();
  }

  private @Nullable Instant resume(TableIntent intent, Deadline deadline) {
    if (intents.mayBeRevived(intent) && !isHalfDone(intent, deadline)) {
      LOG.warn(
          "{} for '{}' is not resumed, because the metadata store was rolled back.",
          intent.operation(),
          intent.definition().name());
      intents.complete(intent, "given up", defaultDeadline());
      return null;
    }
    switch (intent.kind()) {
      case CREATE -> creation.resume(intent, deadline);
      case UPDATE -> alteration.resume(intent, deadline);
      case DELETE -> {
        return deletion.resume(intent, deadline);
      }
    }
    return null;
  }
}
