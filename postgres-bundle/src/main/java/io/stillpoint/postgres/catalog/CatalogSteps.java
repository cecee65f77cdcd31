package io.stillpoint.postgres.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.database.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Performs the catalog database's steps of creating and deleting a table in the {@link
 * SeparateLayout}. Each method runs in the caller's transaction. A DELETING table has a {@code
 * reclaim} row with the earliest time at which its data may be dropped.
 *
 * <p>Between two steps, a table may be deleted and recreated with the same ID and a higher
 * revision. Each final step therefore checks the revision at which its operation began.
 */
final class CatalogSteps {
  /** Matches a table's row by ID, revision and state. */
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
  record Creation(StoredTable table, boolean alreadyExists, @Nullable String transactionId) {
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
    Optional<StoredTable> existing = Catalog.find(session, created.id(), false);
    if (existing.isPresent()) {
      return Creation.existing(existing.get());
    }
    Optional<String> transactionId =
        session.find(
            "INSERT INTO tables (id, account, name, revision, state, spaces, document)"
                + " VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING RETURNING xmin::text",
            row -> row.getString(1),
            created.id().value(),
            created.account(),
            created.name(),
            created.revision(),
            RowState.CREATING.name(),
            Catalog.spaces(session, created),
            created.document());
    if (transactionId.isPresent()) {
      return new Creation(created, false, transactionId.get());
    }
    StoredTable resumed = resumeCreation(session, created.id());
    if (resumed != null) {
      return new Creation(resumed, false, null);
    }
    return Catalog.find(session, created.id(), false)
        .map(Creation::existing)
        .orElseThrow(() -> TableDdl.inUse(created.name()));
  }

  /**
   * Returns the intended definition of an unfinished creation, or null if there is none. The no-op
   * update changes the row's {@code xmin}, which tells the original caller that the creation was
   * resumed.
   */
  private static @Nullable StoredTable resumeCreation(Session session, TableId id)
      throws SQLException {
    String sql =
        "UPDATE tables SET state = state WHERE id = ? AND state = ?"
            + " RETURNING id, account, name, revision, 'LIVE', spaces, document";
    return session.find(sql, Catalog::table, id.value(), RowState.CREATING.name()).orElse(null);
  }

  /** Marks the table LIVE once its relations exist. */
  static Void endCreation(Session session, StoredTable created) throws SQLException {
    var _ = transition(session, created, TableState.LIVE);
    return null;
  }

  /**
   * Aborts a creation that definitely did not reach the data database. Normally this frees the name
   * immediately, because a client's retry uses a new ID. If another caller has resumed the
   * creation, relations may still appear, so the table becomes DELETING instead.
   */
  static Void abortCreation(Session session, Creation creation) throws SQLException {
    StoredTable created = creation.table();
    String sql = "DELETE FROM tables" + WHERE_UNCHANGED + " AND xmin::text = ?";
    // No xmin is empty, so a resumed creation deletes nothing.
    String xmin = Objects.requireNonNullElse(creation.transactionId(), "");
    if (session.update(
                sql, created.id().value(), created.revision(), RowState.CREATING.name(), xmin)
            == 0
        && transition(session, created, TableState.DELETING)) {
      scheduleDrop(session, created.id(), 0);
    }
    return null;
  }

  private static boolean transition(Session session, StoredTable created, TableState state)
      throws SQLException {
    String sql = "UPDATE tables SET state = ?" + WHERE_UNCHANGED;
    UUID id = created.id().value();
    return session.update(sql, state.name(), id, created.revision(), RowState.CREATING.name()) == 1;
  }

  /** Removes the row of a creation that the data database has permanently rejected. */
  static Void removeReservation(Session session, StoredTable created) throws SQLException {
    remove(session, created, RowState.CREATING);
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
    if (remove(session, deleting, RowState.DELETING)) {
      session.update("DELETE FROM reclaim WHERE table_id = ?", deleting.id().value());
    }
    return null;
  }

  private static boolean remove(Session session, StoredTable table, RowState state)
      throws SQLException {
    String sql = "DELETE FROM tables" + WHERE_UNCHANGED;
    return session.update(sql, table.id().value(), table.revision(), state.name()) == 1;
  }
}
