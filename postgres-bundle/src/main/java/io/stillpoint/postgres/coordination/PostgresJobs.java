package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.MembershipLock;
import io.stillpoint.support.coordination.JobSql;
import io.stillpoint.support.coordination.SqlSession;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores the job queue (COORD-5). Each change is one conditional statement. If the statement waits
 * for a row lock, PostgreSQL re-evaluates its condition on the updated row. {@link JobSql} explains
 * the {@code due} column.
 */
final class PostgresJobs implements JobQueue {

  /** The current time. {@code now()} would return the start of the transaction. */
  static final String NOW = "clock_timestamp()";

  private static final String NOW_PLUS_MILLIS = NOW + " + ? * interval '1 millisecond'";

  private static final String ELIGIBLE =
      "state <> 'DONE' AND (due <= "
          + NOW
          + " OR (state = 'CLAIMED' AND epoch < "
          + FencingTokens.EPOCH
          + "))";

  /** Claims the oldest eligible job, skipping rows that concurrent claims have locked. */
  private static final String CLAIM =
      "UPDATE jobs SET state = 'CLAIMED', due = "
          + NOW_PLUS_MILLIS
          + ", owner = ?, epoch = "
          + FencingTokens.EPOCH
          + ", generation = generation + 1, token = ? WHERE sequence = (SELECT sequence FROM jobs"
          + " WHERE queue = ? AND "
          + ELIGIBLE
          + " ORDER BY sequence LIMIT 1 FOR UPDATE SKIP LOCKED) AND "
          + ELIGIBLE
          + " RETURNING "
          + JobSql.COLUMNS
          + ", epoch";

  private static final String WHERE_TOKEN_IS_CURRENT =
      " WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = " + FencingTokens.EPOCH;

  /**
   * Finds a job's row by a backward index scan (NET-2). A trigger saves many checkpoints a second,
   * and a forward scan would visit all that an old snapshot retains. The condition can miss a row
   * that changes concurrently, so a miss must be confirmed without it.
   */
  private static final String AND_NEWEST_VERSION =
      " AND ctid = (SELECT ctid FROM jobs WHERE id BETWEEN ? AND ? ORDER BY id DESC LIMIT 1)";

  /**
   * Deletes old DONE jobs and their actions. A DONE job has no owner, so no action can be added
   * concurrently.
   */
  private static final String PURGE =
      "WITH old AS (DELETE FROM jobs WHERE sequence IN (SELECT sequence FROM jobs WHERE queue = ?"
          + " AND state = 'DONE' AND due <= "
          + NOW
          + " - ? * interval '1 millisecond' ORDER BY due, sequence LIMIT ? FOR UPDATE SKIP LOCKED)"
          + " RETURNING id), gone AS (DELETE FROM owned_actions a USING old"
          + " WHERE a.kind = 'JOB' AND a.subject = old.id) SELECT count(*) FROM old";

  private final Supplier<Database> database;

  PostgresJobs(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public boolean add(String id, String queue, Bytes payload, Duration delay, Deadline deadline) {
    MembershipLock membership = database.get().membership();
    String insert =
        "INSERT INTO jobs (due, id, queue, payload, state, owner, epoch, generation, token,"
            + " progress, cancelled, result) VALUES ("
            + NOW_PLUS_MILLIS
            + ", ?, ?, ?, 'READY', '', 0, 0, '', '', false, '') ON CONFLICT (id) DO NOTHING";
    boolean added = updateOne(deadline, insert, delay.toMillis(), id, queue, payload);
    if (added) {
      membership.notifyOthers();
    }
    return added;
  }

  @Override
  public Optional<Job> find(String id, Deadline deadline) {
    return database.get().read(session -> JobSql.find(session, id), deadline);
  }

  @Override
  public List<Job> unfinished(String queue, int limit, Deadline deadline) {
    return database.get().read(session -> JobSql.unfinished(session, queue, limit), deadline);
  }

  @Override
  public Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline) {
    String tokenId = FencingTokens.newId();
    return writeOne(
        deadline, CLAIM, row -> readClaim(row, tokenId), lease.toMillis(), owner, tokenId, queue);
  }

  private static Claim readClaim(ResultSet row, String tokenId) throws SQLException {
    Job job = JobSql.read(row);
    long epoch = row.getLong("epoch");
    return new Claim(
        job,
        new FencingToken(
            FencingToken.Kind.JOB, job.id(), job.owner(), epoch, job.generation(), tokenId));
  }

  @Override
  public ClaimStatus checkpoint(
      FencingToken token, Bytes progress, Duration lease, Deadline deadline) {
    String update =
        "UPDATE jobs SET progress = ?, due = " + NOW_PLUS_MILLIS + WHERE_TOKEN_IS_CURRENT;
    String returning = " RETURNING cancelled";
    SqlSession.SqlFunction<ResultSet, ClaimStatus> status =
        row -> row.getBoolean(1) ? ClaimStatus.CANCELLED : ClaimStatus.HELD;
    long millis = lease.toMillis();
    String id = token.subject();
    return writeOne(
            deadline,
            update + AND_NEWEST_VERSION + returning,
            status,
            progress,
            millis,
            id,
            token.id(),
            id,
            id)
        .or(() -> writeOne(deadline, update + returning, status, progress, millis, id, token.id()))
        .orElse(ClaimStatus.FENCED);
  }

  @Override
  public boolean release(FencingToken token, Duration delay, Deadline deadline) {
    String sql =
        "UPDATE jobs SET state = 'READY', due = " + NOW_PLUS_MILLIS + WHERE_TOKEN_IS_CURRENT;
    return updateOne(deadline, sql, delay.toMillis(), token.subject(), token.id());
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    String sql =
        "UPDATE jobs SET state = 'DONE', due = " + NOW + ", result = ?" + WHERE_TOKEN_IS_CURRENT;
    // A retried completion succeeds too. DONE is final, so a separate read is safe.
    return updateOne(deadline, sql, result, token.subject(), token.id())
        || database.get().read(session -> JobSql.isCompletedBy(session, token), deadline);
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return database.get().writeOne(session -> JobSql.cancel(session, id), deadline);
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    return writeOne(deadline, PURGE, row -> row.getInt(1), queue, age.toMillis(), limit)
        .orElseThrow();
  }

  /** Runs a statement as its own transaction, and returns whether it changed a row. */
  private boolean updateOne(Deadline deadline, String sql, Object... parameters) {
    return database.get().writeOne(session -> session.update(sql, parameters) == 1, deadline);
  }

  /** Runs a statement as its own transaction, and returns the row of its result. */
  private <T> Optional<T> writeOne(
      Deadline deadline,
      String sql,
      SqlSession.SqlFunction<ResultSet, T> mapper,
      Object... parameters) {
    return database.get().writeOne(session -> session.find(sql, mapper, parameters), deadline);
  }
}
