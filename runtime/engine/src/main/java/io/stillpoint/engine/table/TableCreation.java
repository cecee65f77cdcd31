package io.stillpoint.engine.table;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableIntent;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.table.TableLifecycle.Step;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of {@link TableLifecycle} that make a table. Thread safe. */
final class TableCreation {
  private static final Logger LOG = LoggerFactory.getLogger(TableCreation.class);

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final OpenIntents open;
  private final TableDeletion deletion;
  private volatile BiConsumer<String, StoredTable> created = (instance, table) -> {};

  TableCreation(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      OpenIntents open,
      TableDeletion deletion) {
    this.backends = backends;
    this.registry = registry;
    this.tables = tables;
    this.open = open;
    this.deletion = deletion;
  }

  void onCreated(BiConsumer<String, StoredTable> listener) {
    created = listener;
  }

  /**
   * Creates a table whose name the registry did not have.
   *
   * @throws ServiceException RESOURCE_IN_USE if another call was faster
   */
  StoredTable create(TableDefinition definition, String instance, Deadline deadline) {
    String name = definition.name();
    TableIntent intent =
        TableIntent.fresh(TableIntent.Kind.CREATE, definition, instance, Instant.EPOCH);
    try {
      if (!begin(intent, deadline)) {
        throw TableErrors.exists(name);
      }
      open.reached(Step.INTENT);
      requireFree(intent, deadline);
      StoredTable stored = createOnBackend(intent, deadline);
      open.reached(Step.BACKEND);
      list(intent, deadline);
      created.accept(instance, stored);
      return stored;
    } finally {
      open.release(intent);
    }
  }

  /** Looks once more for the name: the first look may have been before another creation ended. */
  private void requireFree(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    try {
      if (registry.find(definition.account(), definition.name(), deadline).isPresent()) {
        throw TableErrors.exists(definition.name());
      }
    } catch (StorageException | ServiceException e) {
      open.giveUp(intent, deadline);
      throw e;
    }
  }

  /**
   * Begins a creation. A deletion whose only step left is the end of its intent is ended here: to
   * every client its table is gone, so the name is free.
   *
   * @return false if another operation has the name
   */
  private boolean begin(TableIntent intent, Deadline deadline) {
    Optional<TableIntent> other = open.begin(intent, deadline);
    if (other.isEmpty()) {
      return true;
    }
    TableDefinition definition = intent.definition();
    if (other.get().kind() != TableIntent.Kind.DELETE
        || registry.find(definition.account(), definition.name(), deadline).isPresent()) {
      return false;
    }
    open.complete(other.get(), "done", deadline);
    return open.begin(intent, deadline).isEmpty();
  }

  private StoredTable createOnBackend(TableIntent intent, Deadline deadline) {
    String name = intent.definition().name();
    try {
      return createTable(intent, deadline);
    } catch (OutcomeUnknownException e) {
      open.leave();
      throw TableErrors.unknown("CreateTable", name, e.getMessage());
    } catch (TableInUseException e) {
      open.giveUp(intent, deadline);
      throw TableErrors.exists(name);
    } catch (StorageException | ServiceException e) {
      open.giveUp(intent, deadline);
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

  /** Adds the registry's row of a table that the backend has, and ends the intent. */
  private void list(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    try {
      registry.add(
          new TableRegistration(
              definition.account(), definition.name(), definition.id(), intent.instance(), 0),
          deadline);
    } catch (StorageException | ServiceException e) {
      open.leave();
      throw TableErrors.unknown("CreateTable", definition.name(), e.getMessage());
    }
    open.reached(Step.REGISTRY);
    open.end(intent, deadline);
  }

  /** Goes on with a creation that was left. */
  void settle(TableIntent intent, Deadline deadline) {
    try {
      StoredTable stored = createTable(intent, deadline);
      if (stored.state() == TableState.DELETING) {
        // Its backend has given it up, and says when it is gone.
        throw new TransientException("its instance is deleting what there was of it");
      }
      open.reached(Step.BACKEND);
      if (isBack(intent, deadline)) {
        deletion.deleteTable(intent, deadline);
        return;
      }
      list(intent, deadline);
      tables.changed(stored, intent.instance());
      created.accept(intent.instance(), stored);
    } catch (TableInUseException e) {
      // The name belongs to a table of the instance that is not ours to list.
      LOG.warn("CreateTable of {} is given up: {}", intent.definition().name(), e.getMessage());
      open.end(intent, deadline);
    }
  }

  /**
   * Whether the table has been deleted since another server settled its creation: then it was made
   * again, or is gone by now.
   */
  private boolean isBack(TableIntent intent, Deadline deadline) {
    List<TableIntent> active = open.active(deadline);
    if (active.stream().anyMatch(now -> now.key().equals(intent.key()))) {
      return false;
    }
    // Looked at in this order: a deletion that begins after the first deletes it once more itself.
    TableDefinition definition = intent.definition();
    return active.stream().anyMatch(now -> TableDeletion.isOf(now, intent.table()))
        || registry
            .find(definition.account(), definition.name(), deadline)
            .filter(row -> row.table().equals(intent.table()))
            .isEmpty();
  }
}
