package io.stillpoint.engine.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.support.hook.StepListener;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes tables in a way that survives a crash at any point (RT-11).
 *
 * <p>Both operations take four steps: record an intent that reserves the name, change the backend,
 * change the name registry, and complete the intent. Every step is idempotent, so recovery rolls
 * forward by repeating all steps of an active intent.
 *
 * <p>Methods block. They throw {@code ServiceException}, or {@code StorageException} if a backend
 * rejected a call and nothing changed. Thread-safe.
 */
public final class TableLifecycle {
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

  private final NameRegistry registry;

  private final Clock clock;
  private final IntentTracker intents;
  private final TableDeletion deletion;
  private final TableCreation creation;

  public TableLifecycle(
      BackendDirectory backends, NameRegistry registry, TableDirectory tables, Clock clock) {
    this(
        backends, registry, tables, clock, StepListener.none(), IntentTakeoverPolicy.DEFAULT_DELAY);
  }

  /**
   * Creates a lifecycle with test hooks.
   *
   * @param onStep called after each step, so that tests can simulate a crash
   * @param takeoverDelay how long to wait before resuming another server's intent
   */
  TableLifecycle(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      Clock clock,
      StepListener<Step> onStep,
      Duration takeoverDelay) {
    this.registry = registry;

    this.clock = clock;
    this.intents = new IntentTracker(registry, onStep, takeoverDelay);
    this.deletion = new TableDeletion(backends, registry, tables, intents, clock);
    this.creation = new TableCreation(backends, registry, intents, deletion);
  }

  /** Sets the listener to notify when an intent is left for {@link #resume(Deadline)}. */
  void onDeferred(Runnable listener) {
    intents.onDeferred(listener);
  }

  /** Sets the listener that receives the instance and table after each creation, resumed or not. */
  void onCreated(BiConsumer<String, StoredTable> listener) {
    creation.onCreated(listener);
  }

  /**
   * Creates a table.
   *
   * @param definition a definition with the status CREATING
   * @throws ServiceException RESOURCE_IN_USE if the name is taken
   */
  public StoredTable create(TableDefinition definition, String instance, Deadline deadline) {
    if (registry.find(definition.account(), definition.name(), deadline).isPresent()) {
      throw TableErrors.exists(definition.name());
    }
    return creation.create(definition, instance, deadline);
  }

  /**
   * Starts deleting a table. The name stays registered until the deletion is due and the backend
   * has dropped all data.
   *
   * @param table the table as the caller validated it
   * @param due the earliest time at which the table may disappear
   * @throws ServiceException RESOURCE_IN_USE if the table is being created or deleted
   * @throws io.stillpoint.api.error.StaleRevisionException if the table has changed since it was
   *     validated; nothing was deleted
   */
  public void delete(TableInfo table, Instant due, Deadline deadline) {
    deletion.delete(table, due, deadline);
  }

  /** Returns the table's active deletion intent, whichever server started it. */
  Optional<TableIntent> findDeletion(TableRegistration row, Deadline deadline) {
    return deletion.find(row, deadline);
  }

  /** Returns the creations and deletions in progress on all servers. */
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
    Set<String> slowInstances = new HashSet<>();
    for (TableIntent intent : deletion.refreshIntents(deadline)) {
      Duration delay = intents.remainingDelay(intent);
      Instant retryAt = clock.instant().plus(delay.isZero() ? RETRY_DELAY : delay);
      if (delay.isZero() && !slowInstances.contains(intent.instance())) {
        // Each intent gets its own deadline, so that a slow instance does not starve the others.
        Deadline intentDeadline = Deadline.after(INTENT_TIMEOUT);
        retryAt = claimAndResume(intent, intentDeadline);
        if (intentDeadline.hasPassed()) {
          slowInstances.add(intent.instance());
        }
      }
      if (retryAt != null && (next == null || retryAt.isBefore(next))) {
        next = retryAt;
      }
    }
    return Optional.ofNullable(next);
  }

  /** Returns the time of the next attempt, or null if the intent is complete or already claimed. */
  private Instant claimAndResume(TableIntent intent, Deadline deadline) {
    if (deletion.isWaitingUntilDue(intent)) {
      return intent.due();
    }
    if (!intents.claim(intent)) {
      return null;
    }
    try {
      // Recheck: since the listing, the intent may have completed and its table been deleted.
      return intents.isActive(intent, deadline) ? resume(intent, deadline) : null;
    } finally {
      intents.release(intent);
    }
  }

  private Instant resume(TableIntent intent, Deadline deadline) {
    try {
      if (intent.kind() == TableIntent.Kind.DELETE) {
        return deletion.resume(intent, deadline);
      }
      creation.resume(intent, deadline);
      return null;
    } catch (StorageException | ServiceException e) {
      LOG.info(
          "Cannot finish {} for '{}'; will retry: {}",
          intent.kind().operation(),
          intent.definition().name(),
          e.getMessage());
      return clock.instant().plus(RETRY_DELAY);
    }
  }
}
