package io.stillpoint.postgres.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.coordination.Retention;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Stores versioned rows with compare-and-set updates (COORD-1).
 *
 * <p>The revision check is part of the writing statement, so PostgreSQL repeats it after waiting
 * for a row lock. Each write appends to a ledger and uses the ledger's sequence number as its
 * revision. A revision is therefore never reused, even after a delete.
 */
final class PostgresKeyValueStore implements VersionedKeyValueStore {
  private static final String APPEND_TO_LEDGER =
      "INSERT INTO revision_ledger (collection, key, action) VALUES (?, ?, ?) RETURNING revision";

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
    return Optional.ofNullable(
        database.get().read(session -> select(session, collection, key), deadline));
  }

  @Override
  public List<VersionedRow> list(String collection, String after, int limit, Deadline deadline) {
    return database
        .get()
        .read(
            session -> {
              List<VersionedRow> rows = new ArrayList<>();
              try (PreparedStatement select =
                  session.prepare(
                      "SELECT key, revision, value FROM revisions"
                          + " WHERE collection = ? AND key > ? ORDER BY key LIMIT ?")) {
                select.setString(1, collection);
                select.setString(2, after);
                select.setInt(3, limit);
                try (ResultSet result = select.executeQuery()) {
                  while (result.next()) {
                    rows.add(
                        new VersionedRow(
                            collection,
                            result.getString(1),
                            result.getLong(2),
                            Bytes.wrap(result.getBytes(3))));
                  }
                }
              }
              return rows;
            },
            deadline);
  }

  @Override
  public VersionedRow create(String collection, String key, Bytes value, Deadline deadline) {
    return database
        .get()
        .write(
            session -> {
              long revision = appendToLedger(session, collection, key, "create");
              try (PreparedStatement create = session.prepare(CREATE)) {
                create.setString(1, collection);
                create.setString(2, key);
                create.setLong(3, revision);
                create.setBytes(4, value.array());
                writeOrThrowStale(session, create, collection, key);
              }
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
              long revision = appendToLedger(session, collection, key, "update");
              try (PreparedStatement update = session.prepare(UPDATE)) {
                update.setLong(1, revision);
                update.setBytes(2, value.array());
                update.setString(3, collection);
                update.setString(4, key);
                update.setLong(5, expectedRevision);
                writeOrThrowStale(session, update, collection, key);
              }
              return new VersionedRow(collection, key, revision, value);
            },
            deadline);
  }

  @Override
  public void delete(String collection, String key, long expectedRevision, Deadline deadline) {
    database
        .get()
        .write(
            session -> {
              appendToLedger(session, collection, key, "delete");
              try (PreparedStatement delete = session.prepare(DELETE)) {
                delete.setString(1, collection);
                delete.setString(2, key);
                delete.setLong(3, expectedRevision);
                writeOrThrowStale(session, delete, collection, key);
              }
              return null;
            },
            deadline);
  }

  /**
   * Runs a conditional write. If no row matches, throws, which also rolls back the ledger entry.
   */
  private static void writeOrThrowStale(
      Session session, PreparedStatement write, String collection, String key) throws SQLException {
    if (write.executeUpdate() != 1) {
      VersionedRow row = select(session, collection, key);
      long current = row == null ? 0 : row.revision();
      throw new StaleRevisionException(
          collection + "/" + key + " is at revision " + current, current);
    }
  }

  private static long appendToLedger(Session session, String collection, String key, String action)
      throws SQLException {
    try (PreparedStatement insert = session.prepare(APPEND_TO_LEDGER)) {
      insert.setString(1, collection);
      insert.setString(2, key);
      insert.setString(3, action);
      long revision;
      try (ResultSet result = insert.executeQuery()) {
        result.next();
        revision = result.getLong(1);
      }
      if (revision % Retention.LEDGER_PURGE_INTERVAL == 0) {
        session.execute(PURGE);
      }
      return revision;
    }
  }

  private static VersionedRow select(Session session, String collection, String key)
      throws SQLException {
    try (PreparedStatement select =
        session.prepare("SELECT revision, value FROM revisions WHERE collection = ? AND key = ?")) {
      select.setString(1, collection);
      select.setString(2, key);
      try (ResultSet result = select.executeQuery()) {
        return result.next()
            ? new VersionedRow(collection, key, result.getLong(1), Bytes.wrap(result.getBytes(2)))
            : null;
      }
    }
  }
}
