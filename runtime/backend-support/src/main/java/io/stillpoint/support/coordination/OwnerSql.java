package io.stillpoint.support.coordination;

import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The portable statements of {@link Ownership}. None of them validates a fencing token. */
public final class OwnerSql {
  /** The columns that {@link #readToken} expects at the start of a row. */
  public static final String TOKEN_COLUMNS = "owner, epoch, generation, token";

  private static final String IN_ORDER = " ORDER BY kind, subject, sequence LIMIT ?";

  private OwnerSql() {}

  /** Implements {@link Ownership#current}. */
  public static Optional<FencingToken> current(SqlSession session, String resource)
      throws SQLException {
    return session.find(
        "SELECT " + TOKEN_COLUMNS + " FROM owners WHERE resource = ?",
        row -> readToken(row, FencingToken.Kind.RESOURCE, resource),
        resource);
  }

  /** Returns whether any owner of the token's resource or job has recorded an action. */
  public static boolean isRecorded(SqlSession session, FencingToken token, String action)
      throws SQLException {
    return session.exists(
        "SELECT 1 FROM owned_actions WHERE kind = ? AND subject = ? AND action = ?",
        token.kind().name(),
        token.subject(),
        action);
  }

  /** Implements {@link Ownership#actions}. */
  public static List<Ownership.Action> actions(
      SqlSession session, FencingToken.Kind kind, String subject, long after, int limit)
      throws SQLException {
    return session.list(
        "SELECT "
            + TOKEN_COLUMNS
            + ", sequence, action, value FROM owned_actions"
            + " WHERE kind = ? AND subject = ? AND sequence > ?"
            + IN_ORDER,
        row ->
            new Ownership.Action(
                row.getLong(5),
                row.getString(6),
                readToken(row, kind, subject),
                SqlSession.bytes(row, 7)),
        kind.name(),
        subject,
        after,
        limit);
  }

  /** Implements {@link Ownership#purge} for a token that the caller has validated. */
  public static int purge(SqlSession session, FencingToken token, long upTo, int limit)
      throws SQLException {
    return session.update(
        "DELETE FROM owned_actions WHERE sequence IN (SELECT sequence"
            + " FROM owned_actions WHERE kind = ? AND subject = ? AND sequence <= ?"
            + IN_ORDER
            + ")",
        token.kind().name(),
        token.subject(),
        upTo,
        limit);
  }

  /** Reads a fencing token from the {@link #TOKEN_COLUMNS} of the current row. */
  public static FencingToken readToken(ResultSet row, FencingToken.Kind kind, String subject)
      throws SQLException {
    return new FencingToken(
        kind, subject, row.getString(1), row.getLong(2), row.getLong(3), row.getString(4));
  }
}
