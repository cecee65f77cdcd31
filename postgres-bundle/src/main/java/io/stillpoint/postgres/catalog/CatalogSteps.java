package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

/**
 * Performs the catalog database's steps of creating and deleting a table in the {@link
 * SeparateLayout}. Each method runs in the caller's transaction. A DELETING table has a {@code
 * reclaim} row with the earliest time at which its data may be dropped.
 *
 * <p>Between two steps, a table may be deleted and recreated with the same ID and a higher
 * revision. Each final step therefore checks the revision at which its operation began.
 */
final class CatalogSteps {
  /** Matches a table's row by ID, revision and state. See {@link #bindUnchanged}. */
  private static final String WHERE_UNCHANGED = " WHERE id = ? AND revision = ? AND state = ?";

  private CatalogSteps() {}

  /**
   * A creation that has reserved its name and ID.
   *
   * @param table the existing table, or the definition to create; a resumed creation keeps its
   *     original revision, because its relations may already exist
   * @param alreadyExists whether the table is complete
   * @param transactionId the {@code xmin} of the row if this call inserted it, otherwise null
   */
  record Creation(StoredTable table, boolean alreadyExists, String transactionId) {
    private static Creation existing(StoredTable table) {
      return new Creation(table, true, null);
    }
  }

  /**
   * Reserves the table's ID and name, or resumes an interrupted creation with the same ID.
   *
   * @throws io.stillpoint.api.error.TableInUseException if another table has the name
   */
  static Creation beginCreation(Session session, StoredTable created) throws SQLException {
    StoredTable existing = Catalog.find(session, created.id(), false);
    if (existing != null) {
      return Creation.existing(existing);
    }
    try (PreparedStatement insert =
        session.prepare(
            "INSERT INTO tables (id, account, name, revision, state, spaces, document)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING"
                + " RETURNING xmin::text")) {
      insert.setObject(1, created.id().value());
      insert.setString(2, created.account());
      insert.setString(3, created.name());
      insert.setLong(4, created.revision());
      insert.setString(5, Catalog.CREATING);
      insert.setArray(6, Catalog.spaces(session, created));
      insert.setBytes(7, created.document().array());
      try (ResultSet rows = insert.executeQuery()) {
        if (rows.next()) {
          return new Creation(created, false, rows.getString(1));
        }
      }
    }
    StoredTable resumed = resumeCreation(session, created.id());
    if (resumed != null) {
      return new Creation(resumed, false, null);
    }
    existing = Catalog.find(session, created.id(), false);
    if (existing != null) {
      return Creation.existing(existing);
    }
    throw TableDdl.inUse(created.name());
  }

  /**
   * Returns the intended definition of an unfinished creation, or null if there is none. The no-op
   * update changes the row's {@code xmin}, which tells the original caller that the creation was
   * resumed.
   */
  private static StoredTable resumeCreation(Session session, TableId id) throws SQLException {
    try (PreparedStatement update =
        session.prepare(
            "UPDATE tables SET state = state WHERE id = ? AND state = ?"
                + " RETURNING id, account, name, revision, 'LIVE', spaces, document")) {
      update.setObject(1, id.value());
      update.setString(2, Catalog.CREATING);
      try (ResultSet rows = update.executeQuery()) {
        return rows.next() ? Catalog.table(rows) : null;
      }
    }
  }

  /** Marks the table LIVE once its relations exist. */
  static Void endCreation(Session session, StoredTable created) throws SQLException {
    boolean unused = transition(session, created, TableState.LIVE);
    return null;
  }

  /**
   * Aborts a creation that definitely did not reach the data database. Normally this frees the name
   * immediately, because a client's retry uses a new ID. If another caller has resumed the
   * creation, relations may still appear, so the table becomes DELETING instead.
   */
  static Void abortCreation(Session session, Creation creation) throws SQLException {
    StoredTable created = creation.table();
    try (PreparedStatement delete =
        session.prepare("DELETE FROM tables" + WHERE_UNCHANGED + " AND xmin::text = ?")) {
      bindUnchanged(delete, 1, created, Catalog.CREATING);
      delete.setString(4, creation.transactionId());
      if (delete.executeUpdate() == 0 && transition(session, created, TableState.DELETING)) {
        scheduleDrop(session, created.id(), 0);
      }
    }
    return null;
  }

  private static boolean transition(Session session, StoredTable created, TableState state)
      throws SQLException {
    try (PreparedStatement update =
        session.prepare("UPDATE tables SET state = ?" + WHERE_UNCHANGED)) {
      update.setString(1, state.name());
      bindUnchanged(update, 2, created, Catalog.CREATING);
      return update.executeUpdate() == 1;
    }
  }

  /** Removes the row of a creation that the data database has permanently rejected. */
  static Void removeReservation(Session session, StoredTable created) throws SQLException {
    remove(session, created, Catalog.CREATING);
    return null;
  }

  /**
   * A deletion in progress.
   *
   * @param table the table, in state DELETING
   * @param alreadyStarted whether an earlier call started the deletion
   */
  record Deletion(StoredTable table, boolean alreadyStarted) {}

  /**
   * Marks the table DELETING and schedules its drop.
   *
   * @param table the table, whose row must be locked and have no pending definition
   * @param expected the revision that the caller expects
   */
  static Deletion beginDeletion(Session session, StoredTable table, long expected, long delayMillis)
      throws SQLException {
    if (table.state() == TableState.DELETING) {
      return new Deletion(table, true);
    }
    StoredTable deleting = table.deleting(expected);
    Catalog.updateRow(session, deleting);
    scheduleDrop(session, table.id(), delayMillis);
    return new Deletion(deleting, false);
  }

  private static void scheduleDrop(Session session, TableId id, long delayMillis)
      throws SQLException {
    Catalog.scheduleDrop(session, id, List.of(Relation.items(id)), delayMillis);
  }

  /** Removes a DELETING table's row after its data has been dropped. */
  static Void endDeletion(Session session, StoredTable deleting) throws SQLException {
    if (remove(session, deleting, TableState.DELETING.name())) {
      try (PreparedStatement delete = session.prepare("DELETE FROM reclaim WHERE table_id = ?")) {
        delete.setObject(1, deleting.id().value());
        delete.executeUpdate();
      }
    }
    return null;
  }

  private static boolean remove(Session session, StoredTable table, String state)
      throws SQLException {
    try (PreparedStatement delete = session.prepare("DELETE FROM tables" + WHERE_UNCHANGED)) {
      bindUnchanged(delete, 1, table, state);
      return delete.executeUpdate() == 1;
    }
  }

  private static void bindUnchanged(
      PreparedStatement change, int first, StoredTable table, String state) throws SQLException {
    change.setObject(first, table.id().value());
    change.setLong(first + 1, table.revision());
    change.setString(first + 2, state);
  }
}
