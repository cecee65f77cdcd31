package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.UndefinedRelationException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a group's outcomes after the response to its commit was lost. Without evidence, an
 * outcome remains unknown.
 */
final class OutcomeResolver {
  /** The time allowed for each search for evidence, even after the group's deadline. */
  private static final Duration RESOLVE_TIMEOUT = Duration.ofMillis(300);

  /** The documented results of PostgreSQL's function {@code pg_xact_status}. */
  private enum TransactionStatus {
    IN_PROGRESS,
    COMMITTED,
    ABORTED,
    /** The transaction is too old for PostgreSQL to remember. */
    UNKNOWN;

    static TransactionStatus parse(@Nullable String result) {
      return switch (Objects.requireNonNullElse(result, "")) {
        case "in progress" -> IN_PROGRESS;
        case "committed" -> COMMITTED;
        case "aborted" -> ABORTED;
        default -> UNKNOWN;
      };
    }
  }

  private final Database database;
  private final List<PendingBatch> group;
  private final String reason;

  OutcomeResolver(Database database, List<PendingBatch> group, String reason) {
    this.database = database;
    this.group = group;
    this.reason = reason;
  }

  /**
   * Resolves a {@link GroupStatement}. It may have skipped any batch, so each needs its own proof.
   */
  Map<PendingBatch, CommitOutcome> resolveStatement() {
    var outcomes = GroupWriter.forAll(group, new CommitOutcome.Unknown(reason));
    findDurablyApplied()
        .forEach(pending -> outcomes.put(pending, CommitOutcome.Applied.WITHOUT_OLD));
    return outcomes;
  }

  /** Resolves a transaction. Proof of one batch confirms the outcomes of all. */
  Map<PendingBatch, CommitOutcome> resolveTransaction(
      GroupTransaction transaction, Deadline deadline) {
    String id = transaction.transactionId();
    if (id != null && isAborted(id, deadline)) {
      return GroupWriter.forAll(group, new CommitOutcome.Transient(reason));
    }
    if (!findDurablyApplied().isEmpty()) {
      return transaction.outcomes();
    }
    // A mismatch may depend on an accepted batch, so the other batches must be evaluated again.
    List<PendingBatch> accepted =
        group.stream()
            .filter(pending -> transaction.outcomes().get(pending) instanceof CommitOutcome.Applied)
            .toList();
    return GroupWriter.forAll(accepted, new CommitOutcome.Unknown(reason));
  }

  /**
   * Returns whether the transaction definitely rolled back, polling until it ends or time runs out.
   * A status of "committed" is not trusted, because after a failover the ID may belong to another
   * transaction.
   */
  private boolean isAborted(String transaction, Deadline groupDeadline) {
    Deadline deadline =
        groupDeadline.remainingNanos() > RESOLVE_TIMEOUT.toNanos()
            ? groupDeadline
            : Deadline.after(RESOLVE_TIMEOUT);
    TransactionStatus status = TransactionStatus.IN_PROGRESS;
    try {
      while (status == TransactionStatus.IN_PROGRESS && !deadline.hasPassed()) {
        status = database.read(session -> status(session, transaction), deadline);
      }
    } catch (StorageException e) {
      return false;
    }
    return status == TransactionStatus.ABORTED;
  }

  private static TransactionStatus status(Session session, String transaction) throws SQLException {
    try (PreparedStatement select =
        session.prepare("SELECT pg_xact_status(?::xid8) FROM pg_sleep(0.01)")) {
      select.setString(1, transaction);
      try (ResultSet rows = select.executeQuery()) {
        return TransactionStatus.parse(rows.next() ? rows.getString(1) : null);
      }
    }
  }

  /**
   * Returns the batches whose write ID is on an entry, which proves that they committed.
   *
   * <p>Visibility alone does not prove durability: a commit becomes visible if its session ends
   * while waiting for a synchronous standby. The check therefore writes a later WAL record and
   * waits for that to be replicated.
   */
  private List<PendingBatch> findDurablyApplied() {
    try {
      return database.write(this::findApplied, Deadline.after(RESOLVE_TIMEOUT));
    } catch (StorageException | UndefinedRelationException e) {
      return List.of();
    }
  }

  private List<PendingBatch> findApplied(Session session) throws SQLException {
    EntryQuery query = new EntryQuery(group.get(0).batch().tables(), false);
    for (PendingBatch pending : group) {
      pending.changes().stream()
          .filter(row -> row.change().kind() == Change.Kind.PUT)
          .findFirst()
          .ifPresent(row -> query.add(row.relation(), row.change().key(), row.writeId()));
    }
    Set<WriteId> found =
        query.run(session).entries().stream()
            .filter(Objects::nonNull)
            .map(Entry::writeId)
            .collect(Collectors.toSet());
    List<PendingBatch> applied =
        group.stream().filter(pending -> found.contains(pending.batch().writeId())).toList();
    if (!applied.isEmpty()) {
      session.execute(RowStatements.EMIT_WAL_RECORD);
    }
    return applied;
  }
}
