package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.WriteOutcome;
import io.stillpoint.support.concurrent.Failures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Changes table definitions in the {@link SeparateLayout}, in three commits: record a {@link
 * PendingDefinition}, apply it to the data database, and update the catalog row. Any server can
 * resume an interrupted change.
 */
final class DefinitionChanges {
  /** The time limit for the data step of a change that another caller started. */
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(2);

  private final Database catalog;
  private final Database data;

  DefinitionChanges(Database catalog, Database data) {
    this.catalog = catalog;
    this.data = data;
  }

  /**
   * The result of trying to apply a pending definition.
   *
   * @param table the table's catalog row afterward, or null if the table does not exist
   * @param rollbackReason why the change was permanently rolled back, or null
   * @param pendingReason why the change is still pending with an unknown outcome, or null
   */
  record Resolution(
      @Nullable StoredTable table,
      @Nullable String rollbackReason,
      @Nullable String pendingReason) {
    /** Returns whether the change was applied or there was none. */
    boolean isDone() {
      return rollbackReason == null && pendingReason == null;
    }
  }

  /** Implements {@link Layout#alter}. */
  StoredTable alter(
      TableId id, long expected, Bytes document, Set<Integer> spaces, Deadline deadline) {
    AtomicReference<String> ownTransactionId = new AtomicReference<>();
    StoredTable altered =
        catalog.write(
            session -> {
              StoredTable requested =
                  lockAndResolve(session, id).altered(expected, document, spaces);
              ownTransactionId.set(PendingDefinition.insert(session, requested));
              return requested;
            },
            deadline);
    Resolution resolution;
    try {
      resolution =
          catalog.write(session -> resolve(session, id, ownTransactionId, deadline), deadline);
    } catch (StorageException e) {
      throw new OutcomeUnknownException(
          "table " + altered.name() + " may or may not have been changed: " + e.getMessage());
    }
    if (resolution.pendingReason() != null) {
      throw new OutcomeUnknownException(resolution.pendingReason());
    }
    if (resolution.rollbackReason() != null) {
      throw new TransientException(resolution.rollbackReason());
    }
    return requireCurrent(resolution.table(), altered);
  }

  /**
   * Checks that the table has the requested definition. Another server may have completed the
   * change and then altered or deleted the table.
   */
  private static StoredTable requireCurrent(@Nullable StoredTable current, StoredTable altered) {
    if (current == null) {
      throw new TableNotFoundException("table " + altered.name() + " has been deleted");
    }
    if (current.state() != TableState.LIVE) {
      throw new TableInUseException("table " + altered.name() + " is DELETING");
    }
    if (!current.equals(altered)) {
      throw new OutcomeUnknownException(
          "table "
              + altered.name()
              + " was changed concurrently, so this change may not have been applied");
    }
    return current;
  }

  /**
   * Locks the table's row, completes any pending change and returns the table.
   *
   * @throws TransientException if the pending change cannot be completed now
   */
  StoredTable lockAndResolve(Session session, TableId id) throws SQLException {
    Resolution earlier = resume(session, id);
    if (earlier.table() == null) {
      throw TableDdl.notFound(id);
    }
    if (!earlier.isDone()) {
      throw new TransientException(
          "an earlier change to the table is still in progress: " + earlier.pendingReason());
    }
    return earlier.table();
  }

  /** Tries to complete the table's pending change, if it has one. */
  Resolution resolve(TableId id, Deadline deadline) {
    return catalog.write(session -> resume(session, id), deadline);
  }

  /** Resumes a change that another caller started. */
  private Resolution resume(Session session, TableId id) throws SQLException {
    // Keep the timeout short: the row lock blocks snapshots from opening.
    return resolve(session, id, new AtomicReference<>(), Deadline.after(RESUME_TIMEOUT));
  }

  /**
   * Applies the pending definition to the data database and then to the catalog row, holding the
   * row lock throughout.
   *
   * <p>Only the very first attempt may roll the change back after a definite failure. On any later
   * attempt, an earlier attempt's commit could still be in flight.
   *
   * @param ownTransactionId the {@code xmin} of the caller's own pending row, cleared by the first
   *     attempt; holds null when resuming
   */
  private Resolution resolve(
      Session session, TableId id, AtomicReference<String> ownTransactionId, Deadline deadline)
      throws SQLException {
    StoredTable row = Catalog.find(session, id, true).orElse(null);
    PendingDefinition pending =
        row == null ? null : PendingDefinition.find(session, id).orElse(null);
    if (row == null || pending == null) {
      return new Resolution(row, null, null);
    }
    StoredTable altered = pending.applyTo(row);
    boolean firstAttempt = pending.transactionId().equals(ownTransactionId.getAndSet(null));
    if (!firstAttempt) {
      // Use a separate transaction: the original caller must see this even if the current one rolls
      // back.
      try {
        catalog.write(own -> PendingDefinition.touch(own, id), deadline);
      } catch (StorageException e) {
        return new Resolution(row, null, Failures.message(e));
      }
      // Without the row lock, the original caller may have rolled back before the touch.
      session.requireLocksHeld();
    }
    WriteOutcome<Void> outcome = data.submit(s -> DataSteps.alter(s, row, altered), deadline);
    if (outcome instanceof WriteOutcome.Unknown<Void> unknown) {
      return new Resolution(row, null, unknown.reason());
    }
    if (outcome instanceof WriteOutcome.NotApplied<Void> notApplied && !firstAttempt) {
      return new Resolution(row, null, notApplied.reason());
    }
    PendingDefinition.remove(session, id);
    if (outcome instanceof WriteOutcome.NotApplied<Void> notApplied) {
      return new Resolution(row, notApplied.reason(), null);
    }
    Catalog.updateRow(session, altered);
    return new Resolution(altered, null, null);
  }
}
