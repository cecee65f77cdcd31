package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.postgres.database.Session;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * A batch of one change of an item that wants no old entry, as one statement. It joins the fence
 * under the items' lock, which a statement has from before its snapshot, and takes the key's stripe
 * on the way. A count of 1 means applied; 0 means that the whole path has to say what is the
 * matter.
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

  /** Null if the batch is none. */
  static SingleWrite of(Batch batch) {
    if (batch.changes().size() != 1 || batch.tables().size() != 1) {
      return null;
    }
    Change change = batch.changes().get(0);
    boolean fits =
        change.space() == Spaces.ITEMS
            && !change.wantOld()
            && (change.kind() == Change.Kind.PUT
                || (change.kind() == Change.Kind.DELETE
                    && change.expectation() != Expectation.absent()));
    return fits ? new SingleWrite(batch) : null;
  }

  /** Whether it was applied. */
  boolean run(Session session) throws SQLException {
    boolean written = change.expectation() instanceof Expectation.WrittenBy;
    String sql =
        change.kind() == Change.Kind.DELETE ? delete(written) : written ? update() : insert();
    try (PreparedStatement statement = session.prepare(sql)) {
      int index = 1;
      if (change.kind() == Change.Kind.PUT && !written) {
        statement.setBytes(index++, key.p());
        statement.setBytes(index++, key.t());
        statement.setBytes(index++, key.d());
      }
      if (change.kind() == Change.Kind.PUT) {
        statement.setBytes(index++, batch.writeId().bytes().array());
        statement.setBytes(index++, change.value().array());
      }
      statement.setLong(index++, Stripes.all(change.table()));
      statement.setLong(index++, Stripes.of(change.table(), relation, key));
      statement.setObject(index++, change.table().value());
      statement.setLong(index++, batch.tables().get(0).revision());
      if (change.kind() == Change.Kind.DELETE || written) {
        statement.setBytes(index++, key.p());
        statement.setBytes(index++, key.d());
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

  private String delete(boolean written) {
    return "DELETE FROM "
        + relation.name()
        + " e USING "
        + FENCE
        + " WHERE e.p = ? AND e.d = ?"
        + (written ? " AND e.w = ?" : "");
  }
}
