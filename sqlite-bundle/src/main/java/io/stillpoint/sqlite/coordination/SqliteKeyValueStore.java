package io.stillpoint.sqlite.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.support.coordination.Retention;
import io.stillpoint.support.coordination.RevisionSql;
import io.stillpoint.support.coordination.RevisionSql.Action;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements compare-and-set rows (COORD-1). Each comparison and its write run as one writer
 * operation, so they are atomic.
 */
final class SqliteKeyValueStore implements VersionedKeyValueStore {
  /** The result of a write, with the row's revision afterward. */
  private record WriteResult(boolean accepted, long revision) {}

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
    return database.get().read(c -> RevisionSql.get(c, collection, key), deadline);
  }

  @Override
  public List<VersionedRow> list(String collection, String after, int limit, Deadline deadline) {
    return database.get().read(c -> RevisionSql.list(c, collection, after, limit), deadline);
  }

  @Override
  public VersionedRow create(String collection, String key, Bytes value, Deadline deadline) {
    return new VersionedRow(
        collection, key, write(collection, key, 0, value, Action.CREATE, deadline), value);
  }

  @Override
  public VersionedRow update(
      String collection, String key, long expectedRevision, Bytes value, Deadline deadline) {
    long revision = write(collection, key, expectedRevision, value, Action.UPDATE, deadline);
    return new VersionedRow(collection, key, revision, value);
  }

  @Override
  public void delete(String collection, String key, long expectedRevision, Deadline deadline) {
    write(collection, key, expectedRevision, null, Action.DELETE, deadline);
  }

  /**
   * Replaces a row if it has the expected revision, and returns its new revision.
   *
   * @param expected 0 if the row must not exist
   * @param value null to delete the row
   */
  private long write(
      String collection,
      String key,
      long expected,
      @Nullable Bytes value,
      Action action,
      Deadline deadline) {
    WriteResult result =
        database.get().write(c -> replace(c, collection, key, expected, value, action), deadline);
    if (!result.accepted()) {
      throw RevisionSql.stale(collection, key, result.revision());
    }
    return result.revision();
  }

  private static WriteResult replace(
      Connection connection,
      String collection,
      String key,
      long expected,
      @Nullable Bytes value,
      Action action)
      throws SQLException {
    long revision = RevisionSql.revision(connection, collection, key);
    if (revision != expected || (revision == 0 && action != Action.CREATE)) {
      return new WriteResult(false, revision);
    }
    long next = RevisionSql.appendToLedger(connection, collection, key, action, PURGE);
    if (value == null) {
      connection.update("DELETE FROM revisions WHERE collection = ? AND key = ?", collection, key);
    } else {
      connection.update(
          "INSERT INTO revisions (collection, key, revision, value) VALUES (?, ?, ?, ?)"
              + " ON CONFLICT (collection, key)"
              + " DO UPDATE SET revision = excluded.revision, value = excluded.value",
          collection,
          key,
          next,
          value);
    }
    return new WriteResult(true, next);
  }
}
