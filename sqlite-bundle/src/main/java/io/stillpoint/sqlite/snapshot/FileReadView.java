package io.stillpoint.sqlite.snapshot;

import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.storage.TableRow;
import java.util.Optional;

/**
 * A read view backed by a deferred read transaction. Its first read pins the write-ahead log; it
 * never holds a lock that blocks writers (LITE-1).
 */
record FileReadView(LongReader reader) implements ReadView {
  @Override
  public Optional<TableRow> find(String account, String name) {
    return reader.run(
        "table " + name,
        connection -> {
          connection.execute("BEGIN");
          return Optional.ofNullable(TableRow.find(connection, account, name));
        });
  }

  @Override
  public void capture(TableRow row) {
    // The read transaction already pins the entries.
  }

  @Override
  public <T> T read(String subject, Database.Query<T> query) {
    return reader.run(subject, query);
  }
}
