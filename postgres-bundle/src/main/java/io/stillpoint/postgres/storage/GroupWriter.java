package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.postgres.database.UndefinedRelationException;
import io.stillpoint.postgres.database.WriteOutcome;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Makes one attempt to commit a group of batches on the calling thread, with a {@link
 * GroupStatement} if possible and a {@link GroupTransaction} otherwise.
 */
final class GroupWriter {
  /**
   * How long a group waits for a row. Writers that share a stripe normally hold a row only while
   * they commit.
   */
  static final int LOCK_TIMEOUT_MILLIS = 100;

  /** Signals that a group was rolled back because it waited too long for a row or a relation. */
  static final class LockTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LockTimeoutException(SQLException cause) {
      super(cause);
    }
  }

  private final Database database;

  GroupWriter(Database database) {
    this.database = database;
  }

  /**
   * Commits batches that have the same tables.
   *
   * @return the outcomes; a batch without one was not applied and can be attempted again
   * @throws LockTimeoutException if nothing was applied because of a lock wait
   * @throws StorageException if nothing was applied because of an error
   */
  Map<PendingBatch, CommitOutcome> write(
      List<PendingBatch> group, LockStripes.Mode mode, Deadline deadline) {
    try {
      if (mode.skipsStripes() && group.stream().allMatch(GroupStatement::accepts)) {
        var written =
            database.submitOne(failOnLockTimeout(new GroupStatement(group, mode)::run), deadline);
        return outcomes(
            group,
            written,
            reason -> new OutcomeResolver(database, group, reason).resolveStatement());
      }
      GroupTransaction transaction = new GroupTransaction(group, mode);
      var written = database.submit(failOnLockTimeout(transaction::run), deadline);
      return outcomes(
          group,
          written,
          reason ->
              new OutcomeResolver(database, group, reason)
                  .resolveTransaction(transaction, deadline));
    } catch (UndefinedRelationException e) {
      return forAll(group, explainMissingRelation(group.get(0).batch(), e, deadline));
    }
  }

  /**
   * Commits batches of any tables with a {@link MixedStatement}.
   *
   * @return the outcomes. A batch without one was not applied, and must be attempted with its own
   *     table, which shows whether it has caused a failure
   */
  Map<PendingBatch, CommitOutcome> writeMixed(List<PendingBatch> group, Deadline deadline) {
    WriteOutcome<Map<PendingBatch, CommitOutcome>> written;
    try {
      written = database.submitOne(failOnLockTimeout(new MixedStatement(group)::run), deadline);
    } catch (StorageException | UndefinedRelationException | LockTimeoutException e) {
      return Map.of();
    }
    return written instanceof WriteOutcome.NotApplied
        ? Map.of()
        : outcomes(
            group,
            written,
            reason -> new OutcomeResolver(database, group, reason).resolveStatement());
  }

  /** Commits a batch in a transaction that already holds key locks, and releases its connection. */
  CommitOutcome write(PendingBatch pending, PinnedConnection connection) {
    List<PendingBatch> group = List.of(pending);
    GroupTransaction transaction = new GroupTransaction(group, pending.waitingMode());
    WriteOutcome<Map<PendingBatch, CommitOutcome>> written;
    try (connection) {
      written = database.submit(connection, transaction::run);
    } catch (UndefinedRelationException e) {
      return explainMissingRelation(pending.batch(), e, pending.deadline());
    }
    Map<PendingBatch, CommitOutcome> outcomes =
        outcomes(
            group,
            written,
            reason ->
                new OutcomeResolver(database, group, reason)
                    .resolveTransaction(transaction, pending.deadline()));
    // The resolver leaves out a batch that the transaction had not accepted, and so did not write.
    return outcomes.getOrDefault(
        pending,
        new CommitOutcome.Transient("the connection was lost before the batch was applied"));
  }

  /** Keeps {@link Database} from retrying the same group after a lock timeout. */
  private static <T> Database.Work<T> failOnLockTimeout(Database.Work<T> work) {
    return session -> {
      try {
        return work.run(session);
      } catch (SQLException e) {
        // A lock timeout can surface as a cancellation if the lock is granted just then.
        if (SqlErrors.isLockTimeout(e)
            || (SqlErrors.isLockWaitFailure(e) && !session.isCanceled())) {
          throw new LockTimeoutException(e);
        }
        throw e;
      }
    };
  }

  private static Map<PendingBatch, CommitOutcome> outcomes(
      List<PendingBatch> group,
      WriteOutcome<Map<PendingBatch, CommitOutcome>> written,
      Function<String, Map<PendingBatch, CommitOutcome>> resolveUnknown) {
    if (written instanceof WriteOutcome.Completed<Map<PendingBatch, CommitOutcome>> completed) {
      return completed.result();
    }
    if (written instanceof WriteOutcome.NotApplied<?> notApplied) {
      return forAll(group, new CommitOutcome.Transient(notApplied.reason()));
    }
    return resolveUnknown.apply(((WriteOutcome.Unknown<?>) written).reason());
  }

  /** Returns a mutable map that gives every batch the same outcome. */
  static Map<PendingBatch, CommitOutcome> forAll(
      List<PendingBatch> batches, CommitOutcome outcome) {
    Map<PendingBatch, CommitOutcome> outcomes = new HashMap<>();
    batches.forEach(pending -> outcomes.put(pending, outcome));
    return outcomes;
  }

  /** Returns a stale outcome for the table that was deleted or lost an index. */
  private CommitOutcome explainMissingRelation(
      Batch batch, UndefinedRelationException e, Deadline deadline) {
    for (TableRevision table : batch.tables()) {
      Fence fence = database.read(session -> Fence.find(session, table.table()), deadline);
      if (!fence.admits(table)) {
        return fence.staleOutcome();
      }
    }
    throw new InternalException(
        "one of the tables " + batch.tables() + " has no such space: " + e.getMessage(), e);
  }
}
