package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.support.drop.DropAttempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages tables whose catalog and data are in different databases.
 *
 * <p>No transaction spans both, so each operation is a sequence of idempotent commits. A crash
 * between any two leaves neither data without a catalog row nor a LIVE row without data (DROP-3).
 *
 * <ul>
 *   <li>Create: insert a hidden row; create the fence and relations; mark the row LIVE.
 *   <li>Alter: record a pending definition; update the fence and relations; update the row.
 *       Meanwhile the fence determines which definition is in effect.
 *   <li>Delete: mark the row DELETING; drop the relations and leave a deleted-table record; remove
 *       the row.
 * </ul>
 *
 * <p>The poller completes interrupted alterations and deletions.
 */
final class SeparateLayout implements Layout {
  private static final Logger LOG = LoggerFactory.getLogger(SeparateLayout.class);

  /** The time limit for undoing a failed creation. */
  private static final Duration UNDO_TIMEOUT = Duration.ofSeconds(2);

  private final Database catalog;
  private final Database data;
  private final Runnable beforeDrop;
  private final DefinitionChanges changes;

  /** Creates the layout. See {@link TableDdl#dropOrDefer} for {@code beforeDrop}. */
  SeparateLayout(Database catalog, Database data, Runnable beforeDrop) {
    this.catalog = catalog;
    this.data = data;
    this.beforeDrop = beforeDrop;
    changes = new DefinitionChanges(catalog, data);
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return catalog.write(session -> TableDdl.join(session, deployment), deadline);
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    CatalogSteps.Creation creation =
        catalog.write(
            session -> CatalogSteps.beginCreation(session, StoredTable.created(table)), deadline);
    StoredTable created = creation.table();
    if (creation.alreadyExists()) {
      return findCurrent(created.id(), deadline).orElseThrow(() -> TableDdl.inUse(table.name()));
    }
    boolean dataCreated;
    try {
      dataCreated = data.write(session -> DataSteps.create(session, created), deadline);
    } catch (OutcomeUnknownException e) {
      throw e;
    } catch (StorageException e) {
      abortCreation(creation, e);
      throw e;
    }
    // The data step has committed. If the catalog step fails, only a retry can complete the
    // creation, so the outcome is unknown.
    try {
      return finishCreation(created, dataCreated, deadline)
          .orElseThrow(() -> TableDdl.inUse(table.name()));
    } catch (TransientException | InternalException e) {
      throw unknown(created, e);
    }
  }

  /** Records the result of the data step in the catalog. Returns empty if no LIVE table results. */
  private Optional<StoredTable> finishCreation(
      StoredTable created, boolean dataCreated, Deadline deadline) {
    if (!dataCreated) {
      catalog.write(session -> CatalogSteps.removeReservation(session, created), deadline);
      return Optional.empty();
    }
    catalog.write(session -> CatalogSteps.endCreation(session, created), deadline);
    return findCurrent(created.id(), deadline).filter(table -> table.state() == TableState.LIVE);
  }

  /** Undoes the reservation, so that the creation can be reported as not applied. */
  private void abortCreation(CatalogSteps.Creation creation, StorageException cause) {
    try {
      catalog.write(
          session -> CatalogSteps.abortCreation(session, creation), Deadline.after(UNDO_TIMEOUT));
    } catch (StorageException e) {
      throw unknown(creation.table(), cause);
    }
  }

  private static OutcomeUnknownException unknown(StoredTable created, StorageException cause) {
    return new OutcomeUnknownException(
        "table " + created.name() + " may or may not have been created: " + cause.getMessage());
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return findCurrent(table, deadline);
  }

  /** Returns the table with the definition that matches its fence. */
  private Optional<StoredTable> findCurrent(TableId id, Deadline deadline) {
    while (true) {
      // Read the pending definition first. If there is none, the row read afterward is current.
      Optional<PendingDefinition> pending = pending(id, deadline);
      Optional<StoredTable> row =
          catalog.read(session -> Catalog.find(session, id, false), deadline);
      if (pending.isEmpty() || row.isEmpty() || !pending.get().isNewerThan(row.get())) {
        return row;
      }
      Fence fence = data.read(session -> Fence.find(session, id), deadline);
      if (fence.revision() < pending.get().revision()) {
        return row;
      }
      // Read it again: it may have been rolled back and replaced by another with the same revision.
      if (pending.equals(pending(id, deadline))) {
        return Optional.of(pending.get().applyTo(row.get()));
      }
    }
  }

  private Optional<PendingDefinition> pending(TableId id, Deadline deadline) {
    return catalog.read(session -> PendingDefinition.find(session, id), deadline);
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    List<TableId> pending = catalog.read(PendingDefinition::tables, deadline);
    List<StoredTable> tables = new ArrayList<>();
    for (StoredTable table : catalog.read(Catalog::all, deadline)) {
      if (pending.contains(table.id())) {
        findCurrent(table.id(), deadline).ifPresent(tables::add);
      } else {
        tables.add(table);
      }
    }
    return tables;
  }

  @Override
  public StoredTable alter(
      TableId id, long expected, Bytes document, Set<Integer> spaces, Deadline deadline) {
    return changes.alter(id, expected, document, spaces, deadline);
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, long delayMillis, Deadline deadline) {
    CatalogSteps.Deletion deletion =
        catalog.write(
            session ->
                CatalogSteps.beginDeletion(
                    session,
                    changes.lockAndResolve(session, table.table()),
                    table.revision(),
                    delayMillis),
            deadline);
    StoredTable deleting = deletion.table();
    if (deletion.alreadyStarted()) {
      return Optional.of(deleting);
    }
    // The deletion is now durable. The poller completes it if this call fails.
    try {
      if (data.write(
          session -> DataSteps.delete(session, deleting, delayMillis, beforeDrop), deadline)) {
        catalog.write(session -> CatalogSteps.endDeletion(session, deleting), deadline);
        return Optional.empty();
      }
    } catch (StorageException e) {
      LOG.info(
          "The deletion of table {} will continue in the background: {}",
          deleting.name(),
          e.getMessage());
    }
    return Optional.of(deleting);
  }

  @Override
  public List<PendingDrop> pendingDrops(Deadline deadline) {
    Map<TableId, Long> due = new LinkedHashMap<>();
    catalog.read(PendingDefinition::tables, deadline).forEach(table -> due.put(table, 0L));
    catalog
        .read(PendingDrops::all, deadline)
        .forEach(drop -> due.put(drop.table(), drop.dueMillis()));
    try {
      data.read(PendingDrops::all, deadline)
          .forEach(drop -> due.merge(drop.table(), drop.dueMillis(), Math::max));
    } catch (TransientException e) {
      LOG.debug("Cannot list the pending drops of the data database", e);
    }
    List<PendingDrop> all = new ArrayList<>();
    due.forEach((table, millis) -> all.add(new PendingDrop(table, millis)));
    return all;
  }

  @Override
  public DropAttempt tryDrop(TableId id, Deadline deadline) {
    DefinitionChanges.Resolution resolution = changes.resolve(id, deadline);
    if (!resolution.isDone()) {
      return DropAttempt.NOT_READY;
    }
    StoredTable table = resolution.table();
    if (table == null || table.state() != TableState.DELETING) {
      return data.write(session -> PendingDrops.drop(session, id), deadline);
    }
    DropAttempt attempt =
        data.write(session -> DataSteps.resumeDelete(session, table, beforeDrop), deadline);
    if (attempt.isComplete()) {
      catalog.write(session -> CatalogSteps.endDeletion(session, table), deadline);
    }
    return attempt;
  }
}
