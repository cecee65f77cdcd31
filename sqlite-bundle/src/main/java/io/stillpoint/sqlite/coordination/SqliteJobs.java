package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.JobSql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements the job queue (COORD-5). Each check and its update run as one writer operation, so
 * they are atomic. {@link JobSql} explains the {@code due} column.
 */
final class SqliteJobs implements JobQueue {
  /** SQLite's clock in epoch milliseconds. Constant within a statement. */
  static final String NOW = "CAST(unixepoch('subsec') * 1000 AS INTEGER)";

  /**
   * Matches claimable jobs. The claiming UPDATE repeats it instead of trusting the earlier SELECT.
   */
  private static final String ELIGIBLE =
      "state <> 'DONE' AND (due <= "
          + NOW
          + " OR (state = 'CLAIMED' AND epoch < (SELECT number FROM recovery_epoch)))";

  private final Supplier<Database> database;

  SqliteJobs(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public boolean add(String id, String queue, Bytes payload, Duration delay, Deadline deadline) {
    String insert =
        "INSERT INTO jobs (id, queue, payload, state, due, owner, epoch, generation,"
            + " token, progress, cancelled, result) VALUES (?, ?, ?, 'READY', "
            + NOW
            + " + ?, '', 0, 0, '', x'', 0, x'') ON CONFLICT (id) DO NOTHING";
    return database
        .get()
        .write(c -> c.update(insert, id, queue, payload, delay.toMillis()) == 1, deadline);
  }

  @Override
  public Optional<Job> find(String id, Deadline deadline) {
    return database.get().read(c -> JobSql.find(c, id), deadline);
  }

  @Override
  public List<Job> unfinished(String queue, int limit, Deadline deadline) {
    return database.get().read(c -> JobSql.unfinished(c, queue, limit), deadline);
  }

  @Override
  public Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline) {
    return database.get().write(c -> claim(c, firstEligible(c, queue), owner, lease), deadline);
  }

  private static Optional<Job> firstEligible(Connection connection, String queue)
      throws SQLException {
    return connection.find(
        JobSql.SELECT + "queue = ? AND " + ELIGIBLE + " ORDER BY sequence LIMIT 1",
        JobSql::read,
        queue);
  }

  private static Optional<Claim> claim(
      Connection connection, Optional<Job> eligible, String owner, Duration lease)
      throws SQLException {
    if (eligible.isEmpty()) {
      return Optional.empty();
    }
    Job job = eligible.get();
    FencingToken token =
        FencingTokens.issue(
            connection, FencingToken.Kind.JOB, job.id(), owner, job.generation() + 1);
    // Matches no row if the clock has moved backward since the job was selected.
    return connection.find(
        "UPDATE jobs SET state = 'CLAIMED', due = "
            + NOW
            + " + ?, owner = ?, epoch = ?, generation = ?, token = ? WHERE id = ? AND "
            + ELIGIBLE
            + " RETURNING "
            + JobSql.COLUMNS,
        row -> new Claim(JobSql.read(row), token),
        lease.toMillis(),
        owner,
        token.epoch(),
        token.generation(),
        token.id(),
        job.id());
  }

  @Override
  public ClaimStatus checkpoint(
      FencingToken token, Bytes progress, Duration lease, Deadline deadline) {
    return database.get().write(c -> checkpoint(c, token, progress, lease), deadline);
  }

  private static ClaimStatus checkpoint(
      Connection connection, FencingToken token, Bytes progress, Duration lease)
      throws SQLException {
    if (!FencingTokens.isCurrent(connection, token)) {
      return ClaimStatus.FENCED;
    }
    return connection
        .find(
            "UPDATE jobs SET progress = ?, due = " + NOW + " + ? WHERE id = ? RETURNING cancelled",
            row -> row.getBoolean(1) ? ClaimStatus.CANCELLED : ClaimStatus.HELD,
            progress,
            lease.toMillis(),
            token.subject())
        .orElseThrow();
  }

  @Override
  public boolean release(FencingToken token, Duration delay, Deadline deadline) {
    return database.get().write(c -> release(c, token, delay), deadline);
  }

  private static boolean release(Connection connection, FencingToken token, Duration delay)
      throws SQLException {
    if (!FencingTokens.isCurrent(connection, token)) {
      return false;
    }
    connection.update(
        "UPDATE jobs SET state = 'READY', due = " + NOW + " + ? WHERE id = ?",
        delay.toMillis(),
        token.subject());
    return true;
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    return database.get().write(c -> complete(c, token, result), deadline);
  }

  private static boolean complete(Connection connection, FencingToken token, Bytes result)
      throws SQLException {
    if (!FencingTokens.isCurrent(connection, token)) {
      return JobSql.isCompletedBy(connection, token);
    }
    connection.update(
        "UPDATE jobs SET state = 'DONE', due = " + NOW + ", result = ? WHERE id = ?",
        result,
        token.subject());
    return true;
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return database.get().write(c -> JobSql.cancel(c, id), deadline);
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    return database.get().write(c -> purge(c, queue, age, limit), deadline);
  }

  private static int purge(Connection connection, String queue, Duration age, int limit)
      throws SQLException {
    List<String> done =
        connection.list(
            "SELECT id FROM jobs WHERE queue = ? AND state = 'DONE' AND due <= "
                + NOW
                + " - ? ORDER BY due, sequence LIMIT ?",
            row -> row.getString(1),
            queue,
            age.toMillis(),
            limit);
    for (String id : done) {
      connection.update("DELETE FROM owned_actions WHERE kind = 'JOB' AND subject = ?", id);
      connection.update("DELETE FROM jobs WHERE id = ?", id);
    }
    return done.size();
  }
}
