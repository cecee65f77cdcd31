package io.stillpoint.support.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The portable statements of {@link Intents}. The caller supplies the SQL condition {@code
 * isActive}, because a database uses a partial index only if the query repeats its condition.
 */
public final class IntentSql {
  private static final String SELECT =
      "SELECT key, scope, kind, payload, active, result FROM intents WHERE ";

  private IntentSql() {}

  /** Returns the intent with an idempotency key, whether or not it is active. */
  public static Optional<Intent> find(SqlSession session, String key) throws SQLException {
    return session.find(SELECT + "key = ?", IntentSql::read, key);
  }

  /** Returns the active intent of a scope. */
  public static Optional<Intent> findActive(SqlSession session, String isActive, String scope)
      throws SQLException {
    return session.find(SELECT + isActive + " AND scope = ?", IntentSql::read, scope);
  }

  /** Implements {@link Intents#active}. */
  public static List<Intent> active(SqlSession session, String isActive) throws SQLException {
    // Without the plus, SQLite reads all finished intents in order instead of using the index.
    return session.list(SELECT + isActive + " ORDER BY +sequence", IntentSql::read);
  }

  /** Implements {@link Intents#complete}. */
  public static boolean complete(SqlSession session, String isActive, String key, Bytes result)
      throws SQLException {
    String sql = "UPDATE intents SET active = false, result = ? WHERE key = ? AND " + isActive;
    return session.update(sql, result, key) == 1;
  }

  private static Intent read(ResultSet row) throws SQLException {
    return new Intent(
        row.getString(1),
        row.getString(2),
        row.getString(3),
        SqlSession.bytes(row, 4),
        row.getBoolean(5),
        SqlSession.bytes(row, 6));
  }
}
