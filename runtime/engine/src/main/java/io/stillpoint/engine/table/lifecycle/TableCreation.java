package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.table.lifecycle.TableLifecycle.Step;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the creation steps of {@link TableLifecycle}. Thread-safe. */
final class TableCreation {
  private static final Logger LOG = LoggerFactory.getLogger(TableCreation.class);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final NameRegistry registry;

  private final IntentTracker intents;
  private final TableDeletion deletion;

  TableCreation(
      BackendDirectory backends,
      EngineClock clock,
      NameRegistry registry,
      IntentTracker intents,
      TableDeletion deletion) {
    this.backends = backends;
    this.clock = clock;
    this.registry = registry;

    this.intents = intents;
    this.deletion = deletion;
  }

  /**
   * Creates a table whose name the caller found to be unregistered.
   *
   * @throws ServiceException RESOURCE_IN_USE if a concurrent request took the name
   */
  void create(TableDefinition definition, String instance, Deadline deadline) {
    String name = definition.name();
    TableIntent intent =
        TableIntent.create(TableIntent.Kind.CREATE, definition, instance, Instant.EPOCH)
            .onTimeline(intents.timeline());
    try {
      if (!begin(intent, deadline)) {
        throw TableErrors.exists(name);
      }
      intents.onStep(Step.INTENT);
      requireNameFree(intent, deadline);
      createOnBackend(intent, deadline);
    } finally {
      intents.release(intent);
    }
  }

  /**
   * Rechecks the name under the intent: another creation may have completed since the first check.
   */
  private void requireNameFree(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    try {
      if (registry.find(definition.account(), definition.name(), deadline).isPresent()) {
        throw TableErrors.exists(definition.name());
      }
    } catch (StorageException | ServiceException e) {
      intents.abandon(intent, deadline);
      throw e;
    }
  }

  /**
   * Starts the creation intent. If a deletion has already unregistered the name, completes that
   * deletion's intent first, because clients already see the name as free.
   *
   * @return false if another operation holds the name
   */
  private boolean begin(TableIntent intent, Deadline deadline) {
    Optional<TableIntent> other = intents.begin(intent, deadline);
    if (other.isEmpty()) {
      return true;
    }
    TableDefinition definition = intent.definition();
    if (other.get().kind() != TableIntent.Kind.DELETE
        || registry.find(definition.account(), definition.name(), deadline).isPresent()) {
      return false;
    }
    intents.complete(other.get(), "done", deadline);
    return intents.begin(intent, deadline).isEmpty();
  }

  private void createOnBackend(TableIntent intent, Deadline deadline) {
    Attempt attempt = Attempt.within(deadline);
    StoredTable stored;
    try {
      stored = createTable(intent, 1, attempt.deadline());
    } catch (StorageException | ServiceException e) {
      if (attempt.shouldDefer(e)) {
        intents.defer(intent, attempt);
        return;
      }
      intents.abandon(intent, deadline);
      throw e instanceof TableInUseException ? TableErrors.exists(intent.definition().name()) : e;
    }
    intents.onStep(Step.BACKEND);
    try {
      register(intent, stored, deadline);
    } catch (StorageException | ServiceException e) {
      // The intent is durable, so the creation will finish.
      intents.release(intent);
      intents.deferToPoller();
    }
  }

  private StoredTable createTable(TableIntent intent, long revision, Deadline deadline) {
    TableDefinition definition = intent.definition();
    try (Lease<StorageEngine> lease = backends.lease(intent.instance(), deadline)) {
      return lease
          .service()
          .create(
              new NewTable(
                  definition.id(),
                  definition.account(),
                  definition.name(),
                  definition.spaces(),
                  TableDocument.encode(definition),
                  revision),
              deadline);
    }
  }

  /** Registers a table that exists on its backend, and completes the intent. */
  private void register(TableIntent intent, StoredTable stored, Deadline deadline) {
    registry.add(intent.registration(), deadline);
    intents.onStep(Step.REGISTRY);
    intents.completeOrDefer(intent, deadline);
    intents.onStored(intent.instance(), stored);
  }

  /** Resumes a slow or interrupted creation. */
  void resume(TableIntent intent, Deadline instanceDeadline) {
    try {
      StoredTable stored = createAgain(intent, instanceDeadline);
      // A new deadline, so that a slow instance does not make the metadata store time out.
      Deadline deadline = defaultDeadline();
      if (stored.state() == TableState.DELETING) {
        // The backend is rolling back the creation. Retry until it has finished.
        throw new TransientException("the instance is still removing the partially created table");
      }
      intents.onStep(Step.BACKEND);
      if (wasDeleted(intent, deadline)) {
        deletion.deleteTable(intent, deadline);
        return;
      }
      register(intent, stored, deadline);
    } catch (TableInUseException e) {
      // An unrelated table has this name on the instance and must not be registered.
      LOG.warn("Abandoned CreateTable for '{}': {}", intent.definition().name(), e.getMessage());
      intents.completeOrDefer(intent, defaultDeadline());
    }
  }

  /**
   * Repeats the call that creates the table. A backend that has rolled back an earlier attempt
   * accepts the table's ID again only at a higher revision, for which the time serves.
   */
  private StoredTable createAgain(TableIntent intent, Deadline deadline) {
    try {
      return createTable(intent, 1, deadline);
    } catch (TableInUseException e) {
      if (!intents.isActive(intent, defaultDeadline())) {
        throw e;
      }
      return createTable(intent, clock.millis(), deadline);
    }
  }

  /**
   * Returns whether another server completed this creation and a client then deleted the table. In
   * that case this server may just have recreated the table by mistake.
   */
  private boolean wasDeleted(TableIntent intent, Deadline deadline) {
    List<TableIntent> active = intents.active(deadline);
    if (active.stream().anyMatch(other -> other.key().equals(intent.key()))) {
      return false;
    }
    // Read intents before the registry: a deletion that starts later drops the table itself.
    TableDefinition definition = intent.definition();
    return active.stream().anyMatch(other -> TableDeletion.isDeletionOf(other, intent.table()))
        || registry
            .find(definition.account(), definition.name(), deadline)
            .filter(row -> row.table().equals(intent.table()))
            .isEmpty();
  }
}
