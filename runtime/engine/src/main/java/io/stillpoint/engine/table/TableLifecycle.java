package io.stillpoint.engine.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableIntent;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.format.table.TableDefinition;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes tables so that an end of the process between any two steps leaves nothing
 * that is not settled later (RT-11). The steps are: an intent, which has the name to itself; the
 * backend's table; the registry's row; the end of the intent. Both operations settle forwards:
 * every step can be repeated, so whoever finds an intent only has to do all of them again.
 *
 * <p>Blocks; thread safe. Throws {@code ServiceException}, and {@code StorageException} where a
 * backend refused and nothing was changed.
 */
public final class TableLifecycle {
  /** A step that is done. */
  enum Step {
    INTENT,
    BACKEND,
    REGISTRY,
    COMPLETE
  }

  private static final Logger LOG = LoggerFactory.getLogger(TableLifecycle.class);
  private static final Duration EACH = Duration.ofSeconds(5);
  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final NameRegistry registry;
  private final TableDirectory tables;
  private final LostTables lost;
  private final Clock clock;
  private final OpenIntents open;
  private final TableDeletion deletion;
  private final TableCreation creation;

  public TableLifecycle(
      BackendDirectory backends, NameRegistry registry, TableDirectory tables, Clock clock) {
    this(backends, registry, tables, clock, step -> {}, Begun.PATIENCE);
  }

  /**
   * @param reached told after each step, for tests that end the process there
   * @param patience how long what another server began is left to it
   */
  TableLifecycle(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      Clock clock,
      Consumer<Step> reached,
      Duration patience) {
    this.registry = registry;
    this.tables = tables;
    this.lost = new LostTables(backends, registry);
    this.clock = clock;
    this.open = new OpenIntents(registry, reached, patience);
    this.deletion = new TableDeletion(backends, registry, tables, open, clock);
    this.creation = new TableCreation(backends, registry, tables, open, deletion);
  }

  /** Names who is told that an intent was left for {@link #settle}. */
  void onUnsettled(Runnable listener) {
    open.onUnsettled(listener);
  }

  /** Names who is told the instance and the table of each creation, a settled one included. */
  void onCreated(BiConsumer<String, StoredTable> listener) {
    creation.onCreated(listener);
  }

  /**
   * Creates a table.
   *
   * @param definition CREATING
   * @throws ServiceException RESOURCE_IN_USE if the name is taken
   */
  public StoredTable create(TableDefinition definition, String instance, Deadline deadline) {
    Optional<TableRegistration> taken =
        registry.find(definition.account(), definition.name(), deadline);
    if (taken.isPresent() && !(lost.isLost(taken.get(), deadline) && free(taken.get(), deadline))) {
      throw TableErrors.exists(definition.name());
    }
    return creation.create(definition, instance, deadline);
  }

  /** Frees the name of a lost table, unless it is being deleted; whether it did. */
  private boolean free(TableRegistration row, Deadline deadline) {
    if (deletion(row, deadline).isPresent()) {
      return false;
    }
    lost.free(row, deadline);
    tables.forget(row.account(), row.name());
    return true;
  }

  /**
   * Frees the name of a table that is to be deleted and that no instance has. Should its database
   * come back, it is one of {@link NamelessTables}.
   */
  void freeNowhere(String account, String name, Deadline deadline) {
    Optional<TableRegistration> row = registry.find(account, name, deadline);
    if (row.isPresent() && lost.isNowhere(row.get(), deadline)) {
      free(row.get(), deadline);
    }
  }

  /** Whether a table, which its instance does not have, went with the instance's memory. */
  boolean isLost(TableRegistration row, Deadline deadline) {
    return lost.isLost(row, deadline);
  }

  /**
   * Deletes a table. Its row stays until the deletion is due and the backend has nothing left of
   * it; {@link #deletion} tells of it until then.
   *
   * @param table as its caller judged that it may go
   * @param due when it may be gone
   * @throws ServiceException RESOURCE_IN_USE if the table is being created or deleted
   * @throws io.stillpoint.api.error.StaleRevisionException if it was changed since it was judged
   */
  void delete(FoundTable table, Instant due, Deadline deadline) {
    deletion.delete(table, due, deadline);
  }

  /**
   * The deletion of a table that has begun and not ended, on any server; empty if there is none.
   */
  Optional<TableIntent> deletion(TableRegistration row, Deadline deadline) {
    return deletion.find(row, deadline);
  }

  /** The creations and deletions that have begun and not ended. */
  List<TableIntent> active(Deadline deadline) {
    return open.active(deadline);
  }

  /**
   * Goes on with every operation that nobody works on: what an earlier process or a server that is
   * no more began, and deletions that are due.
   *
   * @param deadline for the look at what there is
   * @return when to come again; empty if nothing is left
   */
  Optional<Instant> settle(Deadline deadline) {
    Instant next = null;
    Set<String> slow = new HashSet<>();
    for (TableIntent intent : deletion.look(deadline)) {
      Duration left = open.left(intent);
      Instant again = clock.instant().plus(left.isZero() ? AGAIN : left);
      if (left.isZero() && !slow.contains(intent.instance())) {
        // A deadline for each: a slow instance must not use up the others' time.
        Deadline each = Deadline.after(EACH);
        again = claimAndSettle(intent, each);
        if (each.hasPassed()) {
          slow.add(intent.instance());
        }
      }
      if (again != null && (next == null || again.isBefore(next))) {
        next = again;
      }
    }
    return Optional.ofNullable(next);
  }

  /** When to come again, or null if the intent is settled or somebody works on it. */
  private Instant claimAndSettle(TableIntent intent, Deadline deadline) {
    if (deletion.waits(intent)) {
      return intent.due();
    }
    if (!open.claim(intent)) {
      return null;
    }
    try {
      // Between the list and the claim its call may have ended it, and the table may be gone since.
      return open.isActive(intent, deadline) ? settle(intent, deadline) : null;
    } finally {
      open.release(intent);
    }
  }

  private Instant settle(TableIntent intent, Deadline deadline) {
    try {
      if (intent.kind() == TableIntent.Kind.DELETE) {
        return deletion.settle(intent, deadline);
      }
      creation.settle(intent, deadline);
      return null;
    } catch (StorageException | ServiceException e) {
      LOG.info(
          "{} of {} waits to be settled: {}",
          intent.kind().operation(),
          intent.definition().name(),
          e.getMessage());
      return clock.instant().plus(AGAIN);
    }
  }
}
