package io.stillpoint.support.coordination;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The portable statements of a {@link VersionedKeyValueStore}. Each write appends to a ledger and
 * uses the ledger's sequence number as its revision. A revision is therefore never reused, even
 * after a delete.
 */
public final class RevisionSql {
  static final String SELECT = "SELECT collection, key, revision, value FROM revisions";

  private RevisionSql() {}

  /** What happened to a row. The ledger stores these names in lowercase. */
  public enum Action {
    CREATE,
    UPDATE,
    DELETE
  }

  /** Implements {@link VersionedKeyValueStore#get}. */
  public static Optional<VersionedRow> get(SqlSession session, String collection, String key)
      throws SQLException {
    return session.find(
        SELECT + " WHERE collection = ? AND key = ?", RevisionSql::read, collection, key);
  }

  /** Implements {@link VersionedKeyValueStore#list}. */
  public static List<VersionedRow> list(
      SqlSession session, String collection, String after, int limit) throws SQLException {
    return session.list(
        SELECT + " WHERE collection = ? AND key > ? ORDER BY key LIMIT ?",
        RevisionSql::read,
        collection,
        after,
        limit);
  }

  /** Returns a row's revision, or 0 if the row does not exist. */
  public static long revision(SqlSession session, String collection, String key)
      throws SQLException {
    return get(session, collection, key).map(VersionedRow::revision).orElse(0L);
  }

  /**
   * Records a write in the ledger and returns its revision.
   *
   * @param purge the statement that applies {@link Retention} to the ledger; it runs when due
   */
  public static long appendToLedger(
      SqlSession session, String collection, String key, Action action, String purge)
      throws SQLException {
    long revision =
        session
            .find(
                "INSERT INTO revision_ledger (collection, key, action) VALUES (?, ?, ?)"
                    + " RETURNING revision",
                row -> row.getLong(1),
                collection,
                key,
                action.name().toLowerCase(Locale.ROOT))
            .orElseThrow();
    if (revision % Retention.LEDGER_PURGE_INTERVAL == 0) {
      session.update(purge);
    }
    return revision;
  }

  /** Returns the error for a rejected write to a row that is at revision {@code current}. */
  public static StaleRevisionException stale(String collection, String key, long current) {
    return new StaleRevisionException(
        collection + "/" + key + " is at revision " + current, current);
  }

  static VersionedRow read(ResultSet row) throws SQLException {
    return new VersionedRow(
        row.getString(1), row.getString(2), row.getLong(3), SqlSession.bytes(row, 4));
  }
}
