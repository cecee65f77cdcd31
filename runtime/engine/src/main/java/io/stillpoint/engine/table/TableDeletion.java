package io.stillpoint.engine.table;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableIntent;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.table.TableLifecycle.Step;
import io.stillpoint.format.table.TableDefinition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The steps of {@link TableLifecycle} that take a table away. Thread safe. */
final class TableDeletion {
  /** How long it waits for an instance that has the other side of a swap, if any. */
  private static final Duration ELSEWHERE = Duration.ofSeconds(1);

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final OpenIntents open;
  private final Clock clock;
  private final Sides sides;

  /** By account and name, those that this server knows of. */
  private final Map<String, TableIntent> deletions = new ConcurrentHashMap<>();

  TableDeletion(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      OpenIntents open,
      Clock clock) {
    this.backends = backends;
    this.registry = registry;
    this.tables = tables;
    this.open = open;
    this.clock = clock;
    sides = new Sides(backends);
  }

  /**
   * Deletes a table as it was judged; its row stays until {@link #settle} takes it.
   *
   * @param due when it may be gone
   * @throws ServiceException RESOURCE_IN_USE if the table is being created or deleted
   * @throws io.stillpoint.api.error.StaleRevisionException if its definition was changed since; it
   *     may be protected or in a swap by now, and nothing was done
   */
  void delete(FoundTable table, Instant due, Deadline deadline) {
    TableDefinition definition = table.definition();
    TableIntent intent =
        TableIntent.fresh(TableIntent.Kind.DELETE, definition, table.instance(), due);
    try {
      Optional<TableIntent> other = open.begin(intent, deadline);
      if (other.isPresent()) {
        boolean creating = other.get().kind() == TableIntent.Kind.CREATE;
        throw TableErrors.inUse(definition.name(), creating ? "created" : "deleted");
      }
      open.reached(Step.INTENT);
      deletions.put(name(definition), intent);
      deleteOnBackend(intent, table.revision(), deadline);
      open.reached(Step.BACKEND);
      tables.forget(definition.account(), definition.name());
    } finally {
      open.release(intent);
    }
    open.leave();
  }

  private void deleteOnBackend(TableIntent intent, long revision, Deadline deadline) {
    boolean deleted = false;
    try (Lease<StorageEngine> lease = backends.lease(intent.instance(), deadline)) {
      Optional<StoredTable> unused =
          lease.service().delete(new TableRevision(intent.table(), revision), deadline);
      deleted = true;
    } catch (TableNotFoundException e) {
      deleted = true;
    } catch (OutcomeUnknownException e) {
      open.leave();
      throw TableErrors.unknown("DeleteTable", intent.definition().name(), e.getMessage());
    } catch (StorageException | ServiceException e) {
      open.giveUp(intent, deadline);
      throw e;
    } finally {
      if (!deleted) {
        // Whoever settles it has to look whether the table may still go.
        deletions.remove(name(intent.definition()), intent);
      }
    }
  }

  /**
   * Deletes an intent's table on its backend, whatever its definition is.
   *
   * @return whether nothing is left
   */
  boolean deleteTable(TableIntent intent, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(intent.instance(), deadline)) {
      return lease.service().delete(intent.table(), deadline).isEmpty();
    } catch (TableNotFoundException e) {
      return true;
    }
  }

  /** The deletion of a table that has begun and not ended, on any server. */
  Optional<TableIntent> find(TableRegistration row, Deadline deadline) {
    TableIntent known = deletions.get(row.account() + "/" + row.name());
    if (known != null && known.table().equals(row.table())) {
      return Optional.of(known);
    }
    return registry.isShared()
        ? open.active(deadline).stream().filter(other -> isOf(other, row.table())).findFirst()
        : Optional.empty();
  }

  static boolean isOf(TableIntent intent, TableId table) {
    return intent.kind() == TableIntent.Kind.DELETE && intent.table().equals(table);
  }

  /**
   * Every creation and deletion that has begun and not ended, on any server, in that order. Forgets
   * the deletions that others have ended.
   */
  List<TableIntent> look(Deadline deadline) {
    // Before the look, which need not show what begins meanwhile.
    Map<String, TableIntent> known = Map.copyOf(deletions);
    List<TableIntent> active = open.look(deadline);
    known.forEach(
        (name, intent) -> {
          if (active.stream().noneMatch(one -> one.key().equals(intent.key()))) {
            deletions.remove(name, intent);
          }
        });
    return active;
  }

  /** Whether its first steps are done here, and the others not due. */
  boolean waits(TableIntent intent) {
    return intent.equals(deletions.get(name(intent.definition())))
        && clock.instant().isBefore(intent.due());
  }

  /**
   * Goes on with a deletion that was left, or is due.
   *
   * @return when to come again, or null if nothing is left
   */
  Instant settle(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    boolean begun = intent.equals(deletions.get(name(definition)));
    if (!begun && isKept(intent, deadline)) {
      open.complete(intent, "given up", deadline);
      return null;
    }
    deletions.put(name(definition), intent);
    boolean gone;
    try {
      gone = deleteTable(intent, deadline);
    } catch (StorageException | ServiceException e) {
      if (!begun) {
        // As above: the table may be protected by the next time.
        deletions.remove(name(definition), intent);
      }
      throw e;
    }
    open.reached(Step.BACKEND);
    tables.forget(definition.account(), definition.name());
    Instant now = clock.instant();
    if (now.isBefore(intent.due())) {
      return intent.due();
    }
    if (!gone || !isGoneElsewhere(intent)) {
      return now.plusMillis(250);
    }
    registry.remove(definition.account(), definition.name(), definition.id(), deadline);
    open.reached(Step.REGISTRY);
    open.end(intent, deadline);
    deletions.remove(name(definition), intent);
    return null;
  }

  /**
   * Whether no other instance has anything left of the table. A swap that has just ended may leave
   * its other side for later; until that is gone, its instance gives the name to no other table.
   */
  private boolean isGoneElsewhere(TableIntent intent) {
    return backends.instances().stream()
        .filter(one -> one.isServing() && !one.name().equals(intent.instance()))
        .allMatch(one -> isGoneFrom(one.name(), intent.table()));
  }

  private boolean isGoneFrom(String instance, TableId table) {
    Deadline deadline = Deadline.after(ELSEWHERE);
    try {
      Optional<PlacedTable> side = sides.describe(instance, table, deadline);
      if (side.isEmpty()) {
        return true;
      }
      if (!side.get().isLive()) {
        return false;
      }
      if (side.get().swap() == null || side.get().swap().serves()) {
        // No swap has left that.
        return true;
      }
      try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
        return lease.service().delete(side.get().stored().at(), deadline).isEmpty();
      }
    } catch (StaleRevisionException e) {
      // The swap has to do with it right now.
      return false;
    } catch (StorageException | ServiceException e) {
      // It does not wait for an instance that is away: the swap deletes what is there.
      return true;
    }
  }

  /**
   * Whether a table may not go any more, whose deletion was cut off before its backend had it: it
   * was protected since, or is in a swap or where that has brought it.
   */
  private boolean isKept(TableIntent intent, Deadline deadline) {
    TableDefinition definition = intent.definition();
    return registry
            .find(definition.account(), definition.name(), deadline)
            .filter(row -> row.table().equals(intent.table()))
            .filter(row -> !row.instance().equals(intent.instance()))
            .isPresent()
        || tables
            .find(intent.instance(), intent.table(), deadline)
            .filter(PlacedTable::isLive)
            .filter(now -> now.swap() != null || now.definition().deletionProtection())
            .isPresent();
  }

  private static String name(TableDefinition definition) {
    return definition.account() + "/" + definition.name();
  }
}
