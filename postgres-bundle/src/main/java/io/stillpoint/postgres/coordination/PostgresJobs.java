package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Presence;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The queue (COORD-5). {@code due} is a time of the server's clock: from when a READY job can be
 * claimed, the end of a CLAIMED one's lease, and when a DONE one was completed. Each change is one
 * statement, whose condition on the token or on eligibility is looked at again where it waited for
 * another's change of the row.
 */
final class PostgresJobs implements JobQueue {
  private static final String COLUMNS =
      "id, queue, payload, state, generation, owner, progress, cancelled, result";

  /** The clock itself: the transaction's start may be long ago. */
  private static final String NOW = "clock_timestamp()";

  private static final String LATER = NOW + " + ? * interval '1 millisecond'";

  private static final String ELIGIBLE =
      "state <> 'DONE' AND (due <= "
          + NOW
          + " OR (state = 'CLAIMED' AND epoch < "
          + Tokens.EPOCH
          + "))";

  /** The first that no other claim has locked; eligibility is a condition of the write as well. */
  private static final String CLAIM =
      "UPDATE jobs SET state = 'CLAIMED', due = "
          + LATER
          + ", owner = ?, epoch = "
          + Tokens.EPOCH
          + ", generation = generation + 1, token = ? WHERE sequence = (SELECT sequence FROM jobs"
          + " WHERE queue = ? AND "
          + ELIGIBLE
          + " ORDER BY sequence LIMIT 1 FOR UPDATE SKIP LOCKED) AND "
          + ELIGIBLE
          + " RETURNING "
          + COLUMNS
          + ", epoch";

  private static final String HELD =
      " WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = " + Tokens.EPOCH;

  /** A DONE job has no owner any more, so nobody records an action of it meanwhile. */
  private static final String FORGET =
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
  public boolean add(String id, String queue, Bytes payload, Duration pause, Deadline deadline) {
    Presence others = database.get().presence();
    boolean added =
        changed(
            "INSERT INTO jobs (due, id, queue, payload, state, owner, epoch, generation, token,"
                + " progress, cancelled, result) VALUES ("
                + LATER
                + ", ?, ?, ?, 'READY', '', 0, 0, '', '', false, '') ON CONFLICT (id) DO NOTHING",
            insert -> {
              insert.setLong(1, pause.toMillis());
              insert.setString(2, id);
              insert.setString(3, queue);
              insert.setBytes(4, payload.array());
            },
            deadline);
    if (added) {
      others.tell();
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
    String id = Tokens.freshId();
    return database
        .get()
        .changeOne(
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
        .changeOne(
            session -> {
              try (PreparedStatement update =
                  session.prepare(
                      "UPDATE jobs SET progress = ?, due = "
                          + LATER
                          + HELD
                          + " RETURNING cancelled")) {
                update.setBytes(1, progress.array());
                update.setLong(2, lease.toMillis());
                Tokens.bind(update, 3, token);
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
  public boolean release(FencingToken token, Duration pause, Deadline deadline) {
    return changed(
        "UPDATE jobs SET state = 'READY', due = " + LATER + HELD,
        update -> {
          update.setLong(1, pause.toMillis());
          Tokens.bind(update, 2, token);
        },
        deadline);
  }

  @Override
  public boolean complete(FencingToken token, Bytes result, Deadline deadline) {
    boolean completed =
        changed(
            "UPDATE jobs SET state = 'DONE', due = " + NOW + ", result = ?" + HELD,
            update -> {
              update.setBytes(1, result.array());
              Tokens.bind(update, 2, token);
            },
            deadline);
    // DONE is for good, so a look of its own sees it whenever it comes.
    return completed || isCompletedBy(token, deadline);
  }

  private boolean isCompletedBy(FencingToken token, Deadline deadline) {
    return !read(
            "SELECT " + COLUMNS + " FROM jobs WHERE id = ? AND token = ? AND state = 'DONE'",
            select -> Tokens.bind(select, 1, token),
            deadline)
        .isEmpty();
  }

  @Override
  public boolean cancel(String id, Deadline deadline) {
    return changed(
        "UPDATE jobs SET cancelled = true WHERE id = ? AND state <> 'DONE'",
        update -> update.setString(1, id),
        deadline);
  }

  @Override
  public int purge(String queue, Duration age, int limit, Deadline deadline) {
    return database
        .get()
        .changeOne(
            session -> {
              try (PreparedStatement delete = session.prepare(FORGET)) {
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

  /** Fills a statement's arguments. */
  @FunctionalInterface
  private interface Arguments {
    void fill(PreparedStatement statement) throws SQLException;
  }

  /** Runs a statement that changes one row or none. */
  private boolean changed(String sql, Arguments arguments, Deadline deadline) {
    return database
        .get()
        .changeOne(
            session -> {
              try (PreparedStatement statement = session.prepare(sql)) {
                arguments.fill(statement);
                return statement.executeUpdate() == 1;
              }
            },
            deadline);
  }

  private List<Job> read(String sql, Arguments arguments, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<Job> jobs = new ArrayList<>();
              try (PreparedStatement select = session.prepare(sql)) {
                arguments.fill(select);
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
