package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.MembershipLock;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores the job queue (COORD-5). Each change is one conditional statement. If the statement waits
 * for a row lock, PostgreSQL re-evaluates its condition on the updated row.
 *
 * <p>The {@code due} column uses the database's clock. It holds the time at which a READY job
 * becomes claimable, a CLAIMED job's lease expires, or a DONE job completed.
 */
final class PostgresJobs implements JobQueue {
  private static final String COLUMNS =
      "id, queue, payload, state, generation, owner, progress, cancelled, result";

  /** The current time. {@code now()} would return the start of the transaction. */
  private static final String NOW = "clock_timestamp()";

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
          + COLUMNS
          + ", epoch";

  private static final String WHERE_TOKEN_IS_CURRENT =
      " WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = " + FencingTokens.EPOCH;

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
    boolean added =
        updateOne(
            "INSERT INTO jobs (due, id, queue, payload, state, owner, epoch, generation, token,"
                + " progress, cancelled, result) VALUES ("
                + NOW_PLUS_MILLIS
                + ", ?, ?, ?, 'READY', '', 0, 0, '', '', false, '') ON CONFLICT (id) DO NOTHING",
            insert -> {
              insert.setLong(1, delay.toMillis());
              insert.setString(2, id);
              insert.setString(3, queue);
              insert.setBytes(4, payload.array());
            },
            deadline);
    if (added) {
      membership.notifyOthers();
    }
    return added;
  }

  @Override
  public Optional<Job> find(String id, Deadline deadline) {
    return read(
            "SELECT " + COLUMNS + " FROM jobs WHERE id = ?",
            select -> select.setString(1, id),
            deadline)
        .stream()
        .findFirst();
  }

  @Override
  public List<Job> unfinished(String queue, int limit, Deadline deadline) {
    return read(
        "SELECT "
            + COLUMNS
            + " FROM jobs WHERE queue = ? AND state <> 'DONE' ORDER BY sequence LIMIT ?",
        select -> {
          select.setString(1, queue);
          select.setInt(2, limit);
        },
        deadline);
  }

  @Override
  public Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline) {
    String id = FencingTokens.newId();
    return database
        .get()
        .writeOne(
            session -> {
              try (PreparedStatement update = session.prepare(CLAIM)) {
                update.setLong(1, lease.toMillis());
                update.setString(2, owner);
                update.setString(3, id);
                update.setString(4, queue);
                try (ResultSet row = update.executeQuery()) {
                  if (!row.next()) {
                    return Optional.empty();
                  }
                  Job job = job(row);
                  return Optional.of(
                      new Claim(
                          job,
                          new FencingToken(
                              FencingToken.Kind.JOB,
                              job.id(),
                              owner,
                              row.getLong(10),
                              job.generation(),
                              id)));
                }
              }
            },
            deadline);
  }

  @Override
  public ClaimStatus checkpoint(
      FencingToken token, Bytes progress, Duration lease, Deadline deadline) {
    return database
        .get()
        .writeOne(
            session -> {
              try (PreparedStatement update =
                  session.prepare(
                      "UPDATE jobs SET progress = ?, due = "
                          + NOW_PLUS_MILLIS
                          + WHERE_TOKEN_IS_CURRENT
                          + " RETURNING cancelled")) {
                update.setBytes(1, progress.array());
                update.setLong(2, lease.toMillis());
                FencingTokens.bind(update, 3, token);
                try (ResultSet row = update.executeQuery()) {
                  if (!row.next()) {
                    return ClaimStatus.FENCED;
                  }
                  return row.getBoolean(1) ? ClaimStatus.CANCELLED : ClaimStatus.HELD;
                }
              }
            },
            deadline);
  }

  @Override
  public boolean release(FencingToken token, Duration delay, Deadline deadline) {
    return updateOne(
        "UPDATE jobs SET state = 'READY', due = " + NOW_PLUS_MILLIS + WHERE_TOKEN_IS_CURRENT,
        update -> {
          update.setLong(1, delay.toMillis());
          FencingTokens.bind(update, 2, token);
        },
        deadline);
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    boolean completed =
        updateOne(
            "UPDATE jobs SET state = 'DONE', due = "
                + NOW
                + ", result = ?"
                + WHERE_TOKEN_IS_CURRENT,
            update -> {
              update.setBytes(1, result.array());
              FencingTokens.bind(update, 2, token);
            },
            deadline);
    // A retried completion succeeds too. DONE is final, so a separate read is safe.
    return completed || isCompletedBy(token, deadline);
  }

  private boolean isCompletedBy(FencingToken token, Deadline deadline) {
    return !read(
            "SELECT " + COLUMNS + " FROM jobs WHERE id = ? AND token = ? AND state = 'DONE'",
            select -> FencingTokens.bind(select, 1, token),
            deadline)
        .isEmpty();
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return updateOne(
        "UPDATE jobs SET cancelled = true WHERE id = ? AND state <> 'DONE'",
        update -> update.setString(1, id),
        deadline);
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    return database
        .get()
        .writeOne(
            session -> {
              try (PreparedStatement delete = session.prepare(PURGE)) {
                delete.setString(1, queue);
                delete.setLong(2, age.toMillis());
                delete.setInt(3, limit);
                try (ResultSet row = delete.executeQuery()) {
                  row.next();
                  return row.getInt(1);
                }
              }
            },
            deadline);
  }

  /** Binds a statement's parameters. */
  @FunctionalInterface
  private interface Binder {
    void bind(PreparedStatement statement) throws SQLException;
  }

  /** Runs a single-row change and returns whether it affected a row. */
  private boolean updateOne(String sql, Binder binder, Deadline deadline) {
    return database
        .get()
        .writeOne(
            session -> {
              try (PreparedStatement statement = session.prepare(sql)) {
                binder.bind(statement);
                return statement.executeUpdate() == 1;
              }
            },
            deadline);
  }

  private List<Job> read(String sql, Binder binder, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<Job> jobs = new ArrayList<>();
              try (PreparedStatement select = session.prepare(sql)) {
                binder.bind(select);
                try (ResultSet rows = select.executeQuery()) {
                  while (rows.next()) {
                    jobs.add(job(rows));
                  }
                }
              }
              return jobs;
            },
            deadline);
  }

  private static Job job(ResultSet row) throws SQLException {
    return new Job(
        row.getString(1),
        row.getString(2),
        Bytes.wrap(row.getBytes(3)),
        Job.State.valueOf(row.getString(4)),
        row.getLong(5),
        row.getString(6),
        Bytes.wrap(row.getBytes(7)),
        row.getBoolean(8),
        Bytes.wrap(row.getBytes(9)));
  }
}
