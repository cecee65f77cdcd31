package io.stillpoint.engine.lifecycle;

import io.stillpoint.api.error.OutcomeUnknownException;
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
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.lifecycle.TableLifecycle.Step;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the creation steps of {@link TableLifecycle}. Thread-safe. */
final class TableCreation {
  private static final Logger LOG = LoggerFactory.getLogger(TableCreation.class);

  private final BackendDirectory backends;
  private final NameRegistry registry;

  private final IntentTracker intents;
  private final TableDeletion deletion;
  private volatile BiConsumer<String, StoredTable> creationListener = (instance, table) -> {};

  TableCreation(
      BackendDirectory backends,
      NameRegistry registry,
      IntentTracker intents,
      TableDeletion deletion) {
    this.backends = backends;
    this.registry = registry;

    this.intents = intents;
    this.deletion = deletion;
  }

  void onCreated(BiConsumer<String, StoredTable> listener) {
    creationListener = listener;
  }

  /**
   * Creates a table whose name the caller found to be unregistered.
   *
   * @throws ServiceException RESOURCE_IN_USE if a concurrent request took the name
   */
  StoredTable create(TableDefinition definition, String instance, Deadline deadline) {
    String name = definition.name();
    TableIntent intent =
        TableIntent.create(TableIntent.Kind.CREATE, definition, instance, Instant.EPOCH);
    try {
      if (!begin(intent, deadline)) {
        throw TableErrors.exists(name);
      }
      intents.onStep(Step.INTENT);
      requireNameFree(intent, deadline);
      StoredTable stored = createOnBackend(intent, deadline);
      intents.onStep(Step.BACKEND);
      register(intent, deadline);
      creationListener.accept(instance, stored);
      return stored;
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

  private StoredTable createOnBackend(TableIntent intent, Deadline deadline) {
    String name = intent.definition().name();
    try {
      return createTable(intent, deadline);
    } catch (OutcomeUnknownException e) {
      intents.deferToPoller();
      throw TableErrors.outcomeUnknown("CreateTable", name, e.getMessage());
    } catch (TableInUseException e) {
      intents.abandon(intent, deadline);
      throw TableErrors.exists(name);
    } catch (StorageException | ServiceException e) {
      intents.abandon(intent, deadline);
      throw e;
    }
  }

  private StoredTable createTable(TableIntent intent, Deadline deadline) {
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
                  TableDocument.encode(definition)),
              deadline);
    }
  }

  /** Registers a table that exists on its backend, and completes the intent. */
  private void register(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    try {
      registry.add(
          new TableRegistration(
              definition.account(), definition.name(), definition.id(), intent.instance()),
          deadline);
    } catch (StorageException | ServiceException e) {
      intents.deferToPoller();
      throw TableErrors.outcomeUnknown("CreateTable", definition.name(), e.getMessage());
    }
    intents.onStep(Step.REGISTRY);
    intents.completeOrDefer(intent, deadline);
  }

  /** Resumes an interrupted creation. */
  void resume(TableIntent intent, Deadline deadline) {
    try {
      StoredTable stored = createTable(intent, deadline);
      if (stored.state() == TableState.DELETING) {
        // The backend is rolling back the creation. Retry until it has finished.
        throw new TransientException("the instance is still removing the partially created table");
      }
      intents.onStep(Step.BACKEND);
      if (wasDeleted(intent, deadline)) {
        deletion.deleteTable(intent, deadline);
        return;
      }
      register(intent, deadline);

      creationListener.accept(intent.instance(), stored);
    } catch (TableInUseException e) {
      // An unrelated table has this name on the instance and must not be registered.
      LOG.warn("Abandoned CreateTable for '{}': {}", intent.definition().name(), e.getMessage());
      intents.completeOrDefer(intent, deadline);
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
