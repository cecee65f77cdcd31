package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements the job queue (COORD-5). The {@code due} column holds a time on the database's clock.
 * For a READY job it is the earliest claim time, for a CLAIMED job the lease expiry, and for a DONE
 * job the completion time.
 */
final class SqliteJobs implements JobQueue {
  /** SQLite's clock in epoch milliseconds. Constant within a statement. */
  private static final String NOW = "CAST(unixepoch('subsec') * 1000 AS INTEGER)";

  private static final String COLUMNS =
      "SELECT id, queue, payload, state, generation, owner, progress, cancelled, result FROM jobs";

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
    return database
        .get()
        .write(
            connection -> {
              PreparedStatement insert =
                  connection.prepare(
                      "INSERT INTO jobs (id, queue, payload, state, due, owner, epoch, generation,"
                          + " token, progress, cancelled, result) VALUES (?, ?, ?, 'READY', "
                          + NOW
                          + " + ?, '', 0, 0, '', x'', 0, x'') ON CONFLICT (id) DO NOTHING");
              insert.setString(1, id);
              insert.setString(2, queue);
              insert.setBytes(3, payload.array());
              insert.setLong(4, delay.toMillis());
              return insert.executeUpdate() == 1;
            },
            deadline);
  }

  @Override
  public Optional<Job> find(String id, Deadline deadline) {
    return database.get().read(c -> Optional.ofNullable(select(c, id)), deadline);
  }

  @Override
  public List<Job> unfinished(String queue, int limit, Deadline deadline) {
    return database
        .get()
        .read(
            connection -> {
              PreparedStatement select =
                  connection.prepare(
                      COLUMNS + " WHERE queue = ? AND state <> 'DONE' ORDER BY sequence LIMIT ?");
              select.setString(1, queue);
              select.setInt(2, limit);
              List<Job> jobs = new ArrayList<>();
              try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                  jobs.add(job(rows));
                }
              }
              return jobs;
            },
            deadline);
  }

  @Override
  public Optional<Claim> claim(String queue, String owner, Duration lease, Deadline deadline) {
    return database.get().write(c -> Optional.ofNullable(claim(c, queue, owner, lease)), deadline);
  }

  private static Claim claim(Connection connection, String queue, String owner, Duration lease)
      throws SQLException {
    Job job = firstEligible(connection, queue);
    if (job == null) {
      return null;
    }
    FencingToken token =
        FencingTokens.issue(
            connection, FencingToken.Kind.JOB, job.id(), owner, job.generation() + 1);
    PreparedStatement update =
        connection.prepare(
            "UPDATE jobs SET state = 'CLAIMED', due = "
                + NOW
                + " + ?, owner = ?, epoch = ?, generation = ?, token = ? WHERE id = ? AND "
                + ELIGIBLE);
    update.setLong(1, lease.toMillis());
    update.setString(2, owner);
    update.setLong(3, token.epoch());
    update.setLong(4, token.generation());
    update.setString(5, token.id());
    update.setString(6, job.id());
    if (update.executeUpdate() != 1) {
      // The clock moved backward between the SELECT and the UPDATE.
      return null;
    }
    return new Claim(select(connection, job.id()), token);
  }

  private static Job firstEligible(Connection connection, String queue) throws SQLException {
    PreparedStatement select =
        connection.prepare(
            COLUMNS + " WHERE queue = ? AND " + ELIGIBLE + " ORDER BY sequence LIMIT 1");
    select.setString(1, queue);
    try (ResultSet row = select.executeQuery()) {
      return row.next() ? job(row) : null;
    }
  }

  @Override
  public ClaimStatus checkpoint(
      FencingToken token, Bytes progress, Duration lease, Deadline deadline) {
    return database.get().write(c -> progress(c, token, progress, lease), deadline);
  }

  private static ClaimStatus progress(
      Connection connection, FencingToken token, Bytes progress, Duration lease)
      throws SQLException {
    if (!FencingTokens.isCurrent(connection, token)) {
      return ClaimStatus.FENCED;
    }
    PreparedStatement update =
        connection.prepare(
            "UPDATE jobs SET progress = ?, due = " + NOW + " + ? WHERE id = ? RETURNING cancelled");
    update.setBytes(1, progress.array());
    update.setLong(2, lease.toMillis());
    update.setString(3, token.subject());
    try (ResultSet row = update.executeQuery()) {
      row.next();
      return row.getBoolean(1) ? ClaimStatus.CANCELLED : ClaimStatus.HELD;
    }
  }

  @Override
  public boolean release(FencingToken token, Duration delay, Deadline deadline) {
    return database
        .get()
        .write(
            connection -> {
              if (!FencingTokens.isCurrent(connection, token)) {
                return false;
              }
              PreparedStatement update =
                  connection.prepare(
                      "UPDATE jobs SET state = 'READY', due = " + NOW + " + ? WHERE id = ?");
              update.setLong(1, delay.toMillis());
              update.setString(2, token.subject());
              update.executeUpdate();
              return true;
            },
            deadline);
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    return database.get().write(c -> complete(c, token, result), deadline);
  }

  private static boolean complete(Connection connection, FencingToken token, Bytes result)
      throws SQLException {
    if (!FencingTokens.isCurrent(connection, token)) {
      return isCompletedBy(connection, token);
    }
    PreparedStatement update =
        connection.prepare(
            "UPDATE jobs SET state = 'DONE', due = " + NOW + ", result = ? WHERE id = ?");
    update.setBytes(1, result.array());
    update.setString(2, token.subject());
    update.executeUpdate();
    return true;
  }

  private static boolean isCompletedBy(Connection connection, FencingToken token)
      throws SQLException {
    PreparedStatement select =
        connection.prepare("SELECT 1 FROM jobs WHERE id = ? AND state = 'DONE' AND token = ?");
    select.setString(1, token.subject());
    select.setString(2, token.id());
    try (ResultSet row = select.executeQuery()) {
      return row.next();
    }
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return database
        .get()
        .write(
            connection -> {
              PreparedStatement update =
                  connection.prepare(
                      "UPDATE jobs SET cancelled = 1 WHERE id = ? AND state <> 'DONE'");
              update.setString(1, id);
              return update.executeUpdate() == 1;
            },
            deadline);
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    return database
        .get()
        .write(
            connection -> {
              List<String> done = findCompleted(connection, queue, age, limit);
              PreparedStatement actions =
                  connection.prepare(
                      "DELETE FROM owned_actions WHERE kind = 'JOB' AND subject = ?");
              PreparedStatement job = connection.prepare("DELETE FROM jobs WHERE id = ?");
              for (String id : done) {
                actions.setString(1, id);
                actions.executeUpdate();
                job.setString(1, id);
                job.executeUpdate();
              }
              return done.size();
            },
            deadline);
  }

  private static List<String> findCompleted(
      Connection connection, String queue, Duration age, int limit) throws SQLException {
    PreparedStatement select =
        connection.prepare(
            "SELECT id FROM jobs WHERE queue = ? AND state = 'DONE' AND due <= "
                + NOW
                + " - ? ORDER BY due, sequence LIMIT ?");
    select.setString(1, queue);
    select.setLong(2, age.toMillis());
    select.setInt(3, limit);
    List<String> ids = new ArrayList<>();
    try (ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return ids;
  }

  private static Job select(Connection connection, String id) throws SQLException {
    PreparedStatement select = connection.prepare(COLUMNS + " WHERE id = ?");
    select.setString(1, id);
    try (ResultSet row = select.executeQuery()) {
      return row.next() ? job(row) : null;
    }
  }

  private static Job job(ResultSet row) throws SQLException {
    return new Job(
        row.getString(1),
        row.getString(2),
        SqliteKeyValueStore.value(row, 3),
        Job.State.valueOf(row.getString(4)),
        row.getLong(5),
        row.getString(6),
        SqliteKeyValueStore.value(row, 7),
        row.getBoolean(8),
        SqliteKeyValueStore.value(row, 9));
  }
}
