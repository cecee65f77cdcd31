package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * Applies a batch in one statement if it changes a single item and does not request the old entry.
 *
 * <p>PostgreSQL locks the items relation before it takes the statement's snapshot, so the fence
 * that the statement joins is current. The statement also takes the key's lock stripe. If it
 * affects no row, the caller falls back to {@link BatchTransaction} to find out why.
 */
final class SingleWrite {
  private static final String FENCE =
      "(SELECT pg_advisory_xact_lock_shared(?), pg_advisory_xact_lock_shared(?) FROM fence f"
          + " WHERE f.table_id = ? AND f.revision = ? AND f.state = 'LIVE') x";

  private final Batch batch;
  private final Change change;
  private final Relation relation;
  private final StoredKey key;

  private SingleWrite(Batch batch) {
    this.batch = batch;
    change = batch.changes().get(0);
    relation = Relation.of(change.table(), change.space());
    key = relation.key(change.key());
  }

  /** Returns the single-statement form of a batch, or null if the batch is not eligible. */
  static SingleWrite of(Batch batch) {
    if (batch.changes().size() != 1 || batch.tables().size() != 1) {
      return null;
    }
    Change change = batch.changes().get(0);
    boolean eligible =
        change.space() == Spaces.ITEMS
            && !change.wantOld()
            && (change.kind() == Change.Kind.PUT
                || (change.kind() == Change.Kind.DELETE
                    && change.expectation() != Expectation.absent()));
    return eligible ? new SingleWrite(batch) : null;
  }

  /** Runs the statement and returns whether the change was applied. */
  boolean run(Session session) throws SQLException {
    boolean expectsWriteId = change.expectation() instanceof Expectation.WrittenBy;
    String sql =
        change.kind() == Change.Kind.DELETE
            ? delete(expectsWriteId)
            : expectsWriteId ? update() : insert();
    try (PreparedStatement statement = session.prepare(sql)) {
      int index = 1;
      if (change.kind() == Change.Kind.PUT && !expectsWriteId) {
        statement.setBytes(index++, key.prefix());
        statement.setBytes(index++, key.tail());
        statement.setBytes(index++, key.digest());
      }
      if (change.kind() == Change.Kind.PUT) {
        statement.setBytes(index++, batch.writeId().bytes().array());
        statement.setBytes(index++, change.value().array());
      }
      statement.setLong(index++, LockStripes.tableLock(change.table()));
      statement.setLong(index++, LockStripes.keyLock(change.table(), relation, key));
      statement.setObject(index++, change.table().value());
      statement.setLong(index++, batch.tables().get(0).revision());
      if (change.kind() == Change.Kind.DELETE || expectsWriteId) {
        statement.setBytes(index++, key.prefix());
        statement.setBytes(index++, key.digest());
      }
      if (change.expectation() instanceof Expectation.WrittenBy expected) {
        statement.setBytes(index, expected.writeId().bytes().array());
      }
      return statement.executeUpdate() == 1;
    }
  }

  private String insert() {
    return "INSERT INTO "
        + relation.name()
        + " (p, t, d, w, v) SELECT ?, ?, ?, ?, ? FROM "
        + FENCE
        + (change.expectation() == Expectation.absent()
            ? " ON CONFLICT (p, d) DO NOTHING"
            : " ON CONFLICT (p, d) DO UPDATE SET w = excluded.w, v = excluded.v");
  }

  private String update() {
    return "UPDATE "
        + relation.name()
        + " e SET w = ?, v = ? FROM "
        + FENCE
        + " WHERE e.p = ? AND e.d = ? AND e.w = ?";
  }

  private String delete(boolean expectsWriteId) {
    return "DELETE FROM "
        + relation.name()
        + " e USING "
        + FENCE
        + " WHERE e.p = ? AND e.d = ?"
        + (expectsWriteId ? " AND e.w = ?" : "");
  }
}
