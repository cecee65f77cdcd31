package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.Retention;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Implements compare-and-set rows (COORD-1). Every accepted write appends a row to a ledger table
 * and takes that row's number as its revision, so a revision is never reused, even after a delete.
 */
final class SqliteKeyValueStore implements VersionedKeyValueStore {
  /** The result of a write. {@code row} is null after a rejection or a delete. */
  private record WriteResult(VersionedRow row, boolean accepted, long current) {}

  private static final String PURGE =
      "DELETE FROM revision_ledger WHERE revision IN (SELECT revision FROM revision_ledger"
          + " WHERE revision <= (SELECT max(revision) FROM revision_ledger) - "
          + Retention.KEPT_ROWS
          + " LIMIT "
          + Retention.PURGE_LIMIT
          + ")";

  private final Supplier<Database> database;

  SqliteKeyValueStore(Supplier<Database> database) {
    this.database = database;
  }

  @Override
  public Optional<VersionedRow> get(String collection, String key, Deadline deadline) {
    return database.get().read(c -> Optional.ofNullable(select(c, collection, key)), deadline);
  }

  @Override
  public List<VersionedRow> list(String collection, String after, int limit, Deadline deadline) {
    return database
        .get()
        .read(
            connection -> {
              PreparedStatement select =
                  connection.prepare(
                      "SELECT key, revision, value FROM revisions"
                          + " WHERE collection = ? AND key > ? ORDER BY key LIMIT ?");
              select.setString(1, collection);
              select.setString(2, after);
              select.setInt(3, limit);
              List<VersionedRow> rows = new ArrayList<>();
              try (ResultSet result = select.executeQuery()) {
                while (result.next()) {
                  rows.add(
                      new VersionedRow(
                          collection, result.getString(1), result.getLong(2), value(result, 3)));
                }
              }
              return rows;
            },
            deadline);
  }

  @Override
  public VersionedRow create(String collection, String key, Bytes value, Deadline deadline) {
    return accepted(
        database.get().write(c -> replace(c, collection, key, 0, value, "create"), deadline),
        collection,
        key);
  }

  @Override
  public VersionedRow update(
      String collection, String key, long expectedRevision, Bytes value, Deadline deadline) {
    return accepted(
        database
            .get()
            .write(c -> replace(c, collection, key, expectedRevision, value, "update"), deadline),
        collection,
        key);
  }

  @Override
  public void delete(String collection, String key, long expectedRevision, Deadline deadline) {
    accepted(
        database
            .get()
            .write(c -> replace(c, collection, key, expectedRevision, null, "delete"), deadline),
        collection,
        key);
  }

  private static VersionedRow accepted(WriteResult change, String collection, String key) {
    if (!change.accepted()) {
      throw new StaleRevisionException(
          collection + "/" + key + " is at revision " + change.current(), change.current());
    }
    return change.row();
  }

  /**
   * Replaces a row if it has the expected revision.
   *
   * @param expected 0 if the row must not exist
   * @param value null to delete the row
   */
  private static WriteResult replace(
      Connection connection,
      String collection,
      String key,
      long expected,
      Bytes value,
      String action)
      throws SQLException {
    VersionedRow current = select(connection, collection, key);
    long revision = current == null ? 0 : current.revision();
    if (revision != expected || (current == null && !action.equals("create"))) {
      return new WriteResult(null, false, revision);
    }
    long next = appendToLedger(connection, collection, key, action);
    if (value == null) {
      PreparedStatement delete =
          connection.prepare("DELETE FROM revisions WHERE collection = ? AND key = ?");
      delete.setString(1, collection);
      delete.setString(2, key);
      delete.executeUpdate();
      return new WriteResult(null, true, next);
    }
    PreparedStatement put =
        connection.prepare(
            "INSERT INTO revisions (collection, key, revision, value) VALUES (?, ?, ?, ?)"
                + " ON CONFLICT (collection, key)"
                + " DO UPDATE SET revision = excluded.revision, value = excluded.value");
    put.setString(1, collection);
    put.setString(2, key);
    put.setLong(3, next);
    put.setBytes(4, value.array());
    put.executeUpdate();
    return new WriteResult(new VersionedRow(collection, key, next, value), true, next);
  }

  private static long appendToLedger(
      Connection connection, String collection, String key, String action) throws SQLException {
    PreparedStatement insert =
        connection.prepare(
            "INSERT INTO revision_ledger (collection, key, action) VALUES (?, ?, ?)"
                + " RETURNING revision");
    insert.setString(1, collection);
    insert.setString(2, key);
    insert.setString(3, action);
    long revision;
    try (ResultSet result = insert.executeQuery()) {
      result.next();
      revision = result.getLong(1);
    }
    if (revision % Retention.LEDGER_PURGE_INTERVAL == 0) {
      connection.prepare(PURGE).executeUpdate();
    }
    return revision;
  }

  private static VersionedRow select(Connection connection, String collection, String key)
      throws SQLException {
    PreparedStatement select =
        connection.prepare(
            "SELECT revision, value FROM revisions WHERE collection = ? AND key = ?");
    select.setString(1, collection);
    select.setString(2, key);
    try (ResultSet result = select.executeQuery()) {
      return result.next()
          ? new VersionedRow(collection, key, result.getLong(1), value(result, 2))
          : null;
    }
  }

  /** Returns a row's revision in the current transaction, or 0 if the row does not exist. */
  static long revision(Connection connection, String collection, String key) throws SQLException {
    VersionedRow row = select(connection, collection, key);
    return row == null ? 0 : row.revision();
  }

  static Bytes value(ResultSet result, int column) throws SQLException {
    byte[] bytes = result.getBytes(column);
    return bytes == null ? Bytes.EMPTY : Bytes.wrap(bytes);
  }
}
