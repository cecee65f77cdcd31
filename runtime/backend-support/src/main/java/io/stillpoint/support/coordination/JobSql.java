package io.stillpoint.support.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The portable statements of a {@link JobQueue}.
 *
 * <p>The {@code due} column uses the database's clock. It holds the time at which a READY job
 * becomes claimable, a CLAIMED job's lease expires, or a DONE job completed.
 */
public final class JobSql {
  /** The columns that {@link #read} expects at the start of a row. */
  public static final String COLUMNS =
      "id, queue, payload, state, generation, owner, progress, cancelled, result";

  /** A query for {@link #read} that lacks only its condition. */
  public static final String SELECT = "SELECT " + COLUMNS + " FROM jobs WHERE ";

  private JobSql() {}

  /** Implements {@link JobQueue#find}. */
  public static Optional<Job> find(SqlSession session, String id) throws SQLException {
    return session.find(SELECT + "id = ?", JobSql::read, id);
  }

  /** Implements {@link JobQueue#unfinished}. */
  public static List<Job> unfinished(SqlSession session, String queue, int limit)
      throws SQLException {
    return session.list(
        SELECT + "queue = ? AND state <> 'DONE' ORDER BY sequence LIMIT ?",
        JobSql::read,
        queue,
        limit);
  }

  /** Implements {@link JobQueue#cancel}. */
  public static boolean cancel(SqlSession session, String id) throws SQLException {
    String sql = "UPDATE jobs SET cancelled = true WHERE id = ? AND state <> 'DONE'";
    return session.update(sql, id) == 1;
  }

  /** Returns whether the holder of a token has completed its job. */
  public static boolean isCompletedBy(SqlSession session, FencingToken token) throws SQLException {
    return session.exists(
        "SELECT 1 FROM jobs WHERE id = ? AND state = 'DONE' AND token = ?",
        token.subject(),
        token.id());
  }

  /** Reads a job from the {@link #COLUMNS} of the current row. */
  public static Job read(ResultSet row) throws SQLException {
    return new Job(
        row.getString(1),
        row.getString(2),
        SqlSession.bytes(row, 3),
        Job.State.valueOf(row.getString(4)),
        row.getLong(5),
        row.getString(6),
        SqlSession.bytes(row, 7),
        row.getBoolean(8),
        SqlSession.bytes(row, 9));
  }
}
