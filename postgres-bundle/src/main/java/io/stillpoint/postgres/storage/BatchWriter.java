package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.UndefinedRelationException;
import io.stillpoint.postgres.database.WriteOutcome;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Commits a batch on the calling thread, with a {@link SingleWrite} if possible and a {@link
 * BatchTransaction} otherwise. If the response to a commit is lost, it tries to determine the
 * outcome.
 */
final class BatchWriter {
  /** The time allowed for resolving an unknown outcome, even after the batch's deadline. */
  private static final Duration RESOLVE_TIMEOUT = Duration.ofMillis(300);

  private final Database database;

  BatchWriter(Database database) {
    this.database = database;
  }

  CommitOutcome commit(Batch batch, Deadline deadline) {
    try {
      SingleWrite single = SingleWrite.of(batch);
      if (single != null) {
        WriteOutcome<Boolean> outcome = database.submitOne(single::run, deadline);
        if (!(outcome instanceof WriteOutcome.Completed<Boolean> done)) {
          return resolve(batch, outcome, CommitOutcome.Applied.WITHOUT_OLD);
        }
        if (done.result()) {
          return CommitOutcome.Applied.WITHOUT_OLD;
        }
      }
      return commitInTransaction(batch, deadline);
    } catch (UndefinedRelationException e) {
      return explainMissingRelation(batch, e, deadline);
    }
  }

  private CommitOutcome commitInTransaction(Batch batch, Deadline deadline) {
    return execute(batch, deadline, work -> database.submit(work, deadline));
  }

  /** Commits in a transaction that already holds key locks, and releases its connection. */
  CommitOutcome commit(Batch batch, PinnedConnection connection, Deadline deadline) {
    try {
      return execute(
          batch,
          deadline,
          work -> {
            try (connection) {
              return database.submit(connection, work);
            }
          });
    } catch (UndefinedRelationException e) {
      return explainMissingRelation(batch, e, deadline);
    }
  }

  /** Runs work in a new or already open transaction and ends that transaction. */
  private interface Submission {
    WriteOutcome<CommitOutcome> submit(Database.Work<CommitOutcome> work);
  }

  private CommitOutcome execute(Batch batch, Deadline deadline, Submission submission) {
    AtomicReference<CommitOutcome> evaluated = new AtomicReference<>();
    AtomicReference<String> transaction = new AtomicReference<>();
    WriteOutcome<CommitOutcome> outcome =
        submission.submit(
            session -> {
              BatchTransaction commit = new BatchTransaction(batch);
              evaluated.set(commit.run(session));
              transaction.set(commit.transactionId());
              return evaluated.get();
            });
    if (outcome instanceof WriteOutcome.Unknown<CommitOutcome> unknown
        && isAborted(transaction.get(), deadline)) {
      return new CommitOutcome.Transient(unknown.reason());
    }
    return outcome instanceof WriteOutcome.Completed<CommitOutcome> done
        ? done.result()
        : resolve(batch, outcome, evaluated.get());
  }

  /**
   * Reads the fences to find which table was deleted or lost an index, and reports the batch as
   * stale.
   */
  private CommitOutcome explainMissingRelation(
      Batch batch, UndefinedRelationException e, Deadline deadline) {
    for (TableRevision table : batch.tables()) {
      Fence fence = database.read(session -> Fence.find(session, table.table()), deadline);
      if (!fence.admits(table)) {
        return fence.staleOutcome();
      }
    }
    throw new InternalException("a table has no such space: " + e.getMessage(), e);
  }

  /**
   * Determines the outcome of a batch whose transaction did not complete normally.
   *
   * @param applied the outcome to return if the batch turns out to have committed
   */
  CommitOutcome resolve(Batch batch, WriteOutcome<?> outcome, CommitOutcome applied) {
    if (outcome instanceof WriteOutcome.NotApplied<?> notApplied) {
      return new CommitOutcome.Transient(notApplied.reason());
    }
    return isDurablyApplied(batch)
        ? applied
        : new CommitOutcome.Unknown(((WriteOutcome.Unknown<?>) outcome).reason());
  }

  /**
   * Returns whether the transaction definitely rolled back, polling until it ends or time runs out.
   * A status of "committed" is not trusted, because after a failover the ID may belong to another
   * transaction.
   */
  private boolean isAborted(String transaction, Deadline batchDeadline) {
    Deadline deadline =
        batchDeadline.remainingNanos() > RESOLVE_TIMEOUT.toNanos()
            ? batchDeadline
            : Deadline.after(RESOLVE_TIMEOUT);
    String status = "in progress";
    try {
      while ("in progress".equals(status) && !deadline.hasPassed()) {
        status = database.read(session -> status(session, transaction), deadline);
      }
    } catch (StorageException e) {
      // Without evidence the outcome remains unknown.
      return false;
    }
    return "aborted".equals(status);
  }

  private static String status(Session session, String transaction) throws SQLException {
    try (PreparedStatement select =
        session.prepare("SELECT pg_xact_status(?::xid8) FROM pg_sleep(0.01)")) {
      select.setString(1, transaction);
      try (ResultSet rows = select.executeQuery()) {
        return rows.next() ? rows.getString(1) : null;
      }
    }
  }

  /**
   * Returns whether an entry carries the batch's write ID, which proves that the whole batch
   * committed.
   *
   * <p>Visibility alone does not prove durability: a commit becomes visible if its session ends
   * while waiting for a synchronous standby. The check therefore writes a later WAL record and
   * waits for that to be replicated.
   */
  private boolean isDurablyApplied(Batch batch) {
    for (Change change : batch.changes()) {
      if (change.kind() == Change.Kind.PUT) {
        try {
          WriteOutcome<Boolean> seen =
              database.submit(
                  session -> isDurablyApplied(session, change, batch),
                  Deadline.after(RESOLVE_TIMEOUT));
          return seen instanceof WriteOutcome.Completed<Boolean> done && done.result();
        } catch (StorageException | UndefinedRelationException e) {
          // Without evidence the outcome remains unknown.
          return false;
        }
      }
    }
    return false;
  }

  private static boolean isDurablyApplied(Session session, Change change, Batch batch)
      throws SQLException {
    Relation relation = Relation.of(change.table(), change.space());
    StoredKey key = relation.key(change.key());
    try (PreparedStatement select =
        session.prepare(
            "SELECT "
                + BatchTransaction.EMIT_WAL_RECORD
                + " FROM "
                + relation.name()
                + " WHERE p = ? AND d = ? AND w = ?")) {
      select.setBytes(1, key.prefix());
      select.setBytes(2, key.digest());
      select.setBytes(3, batch.writeId().bytes().array());
      try (ResultSet rows = select.executeQuery()) {
        return rows.next();
      }
    }
  }
}
