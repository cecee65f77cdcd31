package io.stillpoint.sqlite.snapshot;

import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.storage.Relation;
import io.stillpoint.sqlite.storage.TableRow;
import java.sql.SQLException;
import java.util.Optional;

/**
 * A read view of an in-memory database. It copies the table's relations to a private database in
 * one transaction, then reads the copy on a separate connection (LITE-4).
 *
 * @param connection the instance's only connection, with the private database attached; valid only
 *     during {@link #find} and {@link #capture}
 */
record MemoryReadView(Connection connection, LongReader reader) implements ReadView {
  @Override
  public Optional<TableRow> find(String account, String name) throws SQLException {
    connection.execute("BEGIN");
    return Optional.ofNullable(TableRow.find(connection, account, name));
  }

  @Override
  public void capture(TableRow row) throws SQLException {
    for (Relation relation : row.relations()) {
      Relation copy = new Relation("copy." + relation.name(), relation.prefix());
      connection.executeOnce(copy.createSql());
      // The schemas are identical, so SQLite copies rows and index entries without decoding them.
      connection.executeOnce(
          "INSERT INTO " + copy.name() + " SELECT * FROM main." + relation.name());
    }
    connection.execute("COMMIT");
  }

  @Override
  public <T> T read(String subject, Database.Query<T> query) {
    return reader.run(subject, query);
  }
}
