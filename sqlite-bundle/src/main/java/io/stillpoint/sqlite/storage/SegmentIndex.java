package io.stillpoint.sqlite.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds and queries the segment index of a relation. It is a SQLite table that triggers maintain,
 * because CREATE INDEX would block all writes until it finished. Until the index is complete, a row
 * with the integer bucket 0 holds the next key to add.
 */
record SegmentIndex(String relation) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Creates or completes the index of a space, in short transactions. Blocks. */
  static void build(Database database, Catalog catalog, TableId table, int space) {
    AdaptiveBatchSize size = new AdaptiveBatchSize();
    Database.Operation<Boolean> step =
        connection -> {
          TableRow row = catalog.current(table);
          return row != null
              && row.table().state() == TableState.LIVE
              && row.table().spaces().contains(space)
              && new SegmentIndex(row.relation(space).name()).extend(connection, size);
        };
    while (database.write(step, Deadline.after(TIMEOUT))) {
      // Other writes run between the steps.
    }
  }

  /** Adds a batch of keys, and returns whether more remain. */
  private boolean extend(Connection connection, AdaptiveBatchSize size) throws SQLException {
    if (!exists(connection)) {
      create(connection);
    }
    long start = System.nanoTime();
    String rest = " FROM {relation} WHERE k >= (SELECT k FROM {index} WHERE bucket = 0) ORDER BY k";
    update(
        connection,
        "INSERT OR IGNORE INTO {index} SELECT substr(h, 6, 1), k, substr(h, 6, 4)"
            + rest
            + " LIMIT ?",
        size.rows());
    // At the end there is no next key, and OR IGNORE skips the update.
    String next = "(SELECT k" + rest + " LIMIT 1 OFFSET ?)";
    boolean more =
        update(
                connection,
                "UPDATE OR IGNORE {index} SET k = " + next + " WHERE bucket = 0",
                size.rows())
            > 0;
    if (!more) {
      connection.executeOnce(sql("DELETE FROM {index} WHERE bucket = 0"));
    }
    size.recordDuration(System.nanoTime() - start);
    return more;
  }

  private int update(Connection connection, String template, int rows) throws SQLException {
    return connection.update(sql(template), rows);
  }

  /** An update needs no trigger, because the hash depends only on the key. */
  private void create(Connection connection) throws SQLException {
    connection.executeOnce(
        sql(
            "CREATE TABLE {index} (bucket, k NOT NULL, hash, PRIMARY KEY (bucket, k)) WITHOUT ROWID"));
    connection.executeOnce(sql("INSERT INTO {index} VALUES (0, x'', NULL)"));
    connection.executeOnce(
        sql(
            "CREATE TRIGGER {index}_insert AFTER INSERT ON {relation} BEGIN INSERT OR IGNORE INTO"
                + " {index} VALUES (substr(new.h, 6, 1), new.k, substr(new.h, 6, 4)); END"));
    connection.executeOnce(
        sql(
            "CREATE TRIGGER {index}_delete AFTER DELETE ON {relation} BEGIN DELETE FROM {index}"
                + " WHERE bucket = substr(old.h, 6, 1) AND k = old.k; END"));
  }

  private boolean exists(Connection connection) throws SQLException {
    return connection.exists(sql("SELECT 1 FROM pragma_table_info('{index}') LIMIT 1"));
  }

  boolean isComplete(Connection connection) throws SQLException {
    return exists(connection) && !connection.exists(sql("SELECT 1 FROM {index} WHERE bucket = 0"));
  }

  /**
   * Returns a FROM clause that yields a segment's rows in key order. SQLite merges the buckets on
   * demand; the LIMIT keeps it from discarding the order. The parameters are the first key, the
   * first and last hash, and the buckets as one byte each.
   */
  String from(int buckets) {
    String select =
        "SELECT k AS key FROM {index} WHERE k >= ?1 AND hash BETWEEN ?2 AND ?3 AND bucket = ";
    return sql(
        IntStream.rangeClosed(1, buckets)
            .mapToObj(position -> select + "substr(?4, " + position + ", 1)")
            .collect(
                Collectors.joining(
                    " UNION ALL ",
                    " FROM (",
                    " ORDER BY key LIMIT -1) CROSS JOIN {relation} ON k = key")));
  }

  /** Drops the index, if there is one. Its triggers are dropped with the relation. */
  void drop(Connection connection) throws SQLException {
    connection.executeOnce(sql("DROP TABLE IF EXISTS {index}"));
  }

  private String sql(String template) {
    return template.replace("{index}", "segments_" + relation).replace("{relation}", relation);
  }
}
