package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.coordination.Retention;
import io.stillpoint.support.coordination.RevisionSql;
import io.stillpoint.support.coordination.RevisionSql.Action;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores versioned rows with compare-and-set updates (COORD-1).
 *
 * <p>The revision check is part of the writing statement, so PostgreSQL repeats it after waiting
 * for a row lock.
 */
final class PostgresKeyValueStore implements VersionedKeyValueStore {

  private static final String CREATE =
      "INSERT INTO revisions (collection, key, revision, value) VALUES (?, ?, ?, ?)"
          + " ON CONFLICT (collection, key) DO NOTHING";

  private static final String UPDATE =
      "UPDATE revisions SET revision = ?, value = ?"
          + " WHERE collection = ? AND key = ? AND revision = ?";

  private static final String DELETE =
      "DELETE FROM revisions WHERE collection = ? AND key = ? AND revision = ?";

  private static final String PURGE =
      "DELETE FROM revision_ledger WHERE revision = ANY (ARRAY(SELECT revision FROM revision_ledger"
          + " WHERE revision <= (SELECT max(revision) FROM revision_ledger) - "
          + Retention.KEPT_ROWS
          + " LIMIT "
          + Retention.PURGE_LIMIT
          + " FOR UPDATE SKIP LOCKED))";

  private final Supplier<Database> database;

  PostgresKeyValueStore(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public Optional<VersionedRow> get(String collection, String key, Deadline deadline) {
    return database.get().read(session -> RevisionSql.get(session, collection, key), deadline);
  }

  @Override
  public List<VersionedRow> list(String collection, String after, int limit, Deadline deadline) {
    return database
        .get()
        .read(session -> RevisionSql.list(session, collection, after, limit), deadline);
  }

  @Override
  public VersionedRow create(String collection, String key, Bytes value, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              long revision =
                  RevisionSql.appendToLedger(session, collection, key, Action.CREATE, PURGE);
              int rows = session.update(CREATE, collection, key, revision, value);
              requireWritten(session, rows, collection, key);
              return new VersionedRow(collection, key, revision, value);
            },
            deadline);
  }

  @Override
  public VersionedRow update(
      String collection, String key, long expectedRevision, Bytes value, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              long revision =
                  RevisionSql.appendToLedger(session, collection, key, Action.UPDATE, PURGE);
              int rows = session.update(UPDATE, revision, value, collection, key, expectedRevision);
              requireWritten(session, rows, collection, key);
              return new VersionedRow(collection, key, revision, value);
            },
            deadline);
  }

  @Override
  public void delete(String collection, String key, long expectedRevision, Deadline deadline) {
    database
        .get()
        .writeVoid(
            session -> {
              RevisionSql.appendToLedger(session, collection, key, Action.DELETE, PURGE);
              int rows = session.update(DELETE, collection, key, expectedRevision);
              requireWritten(session, rows, collection, key);
            },
            deadline);
  }

  /** Throws if a conditional write matched no row, which also rolls back the ledger entry. */
  private static void requireWritten(Session session, int rows, String collection, String key)
      throws SQLException {
    if (rows != 1) {
      throw RevisionSql.stale(collection, key, RevisionSql.revision(session, collection, key));
    }
  }
}
