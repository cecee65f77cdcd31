package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.catalog.Fence;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import io.stillpoint.postgres.database.SqlErrors;
import io.stillpoint.postgres.database.UndefinedRelationException;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Loads entries in bulk, one transaction per chunk. Large loads use COPY, which fails on an
 * existing key. After such a failure, that chunk and the rest of the call use upserts.
 */
final class BulkLoader {
  private static final int CHUNK_ENTRIES = 10_000;

  /**
   * Smaller loads gain nothing from COPY. They also tend to replace existing keys, as during a
   * swap's catch-up, which would make COPY fail.
   */
  private static final int MIN_COPY_ENTRIES = 1000;

  private static final long MIN_COPY_BYTES = 1L << 20;

  private static final long CHUNK_BYTES = 4L << 20;

  private final Database database;

  BulkLoader(Database database) {
    this.database = database;
  }

  void load(TableRevision table, int space, List<Entry> entries, Deadline deadline) {
    boolean useCopy =
        entries.size() >= MIN_COPY_ENTRIES
            || entries.stream().mapToLong(entry -> entry.value().length()).sum() >= MIN_COPY_BYTES;
    int from = 0;
    while (from < entries.size()) {
      int to = from;
      long bytes = 0;
      while (to < entries.size() && to - from < CHUNK_ENTRIES && bytes < CHUNK_BYTES) {
        bytes += entries.get(to++).value().length();
      }
      List<Entry> chunk = entries.subList(from, to);
      try {
        boolean attemptCopy = useCopy;
        useCopy =
            database.write(
                session -> loadChunk(session, table, space, chunk, attemptCopy), deadline);
      } catch (UndefinedRelationException e) {
        throw database.read(session -> Fence.find(session, table.table()), deadline).stale(table);
      }
      from = to;
    }
  }

  /** Writes one chunk and returns whether COPY was used successfully. */
  private static boolean loadChunk(
      Session session, TableRevision table, int space, List<Entry> entries, boolean useCopy)
      throws SQLException {
    session.execute("LOCK TABLE " + Relation.items(table.table()) + " IN ROW EXCLUSIVE MODE");
    Relation relation = Relation.of(table.table(), space);
    Fence.find(session, table.table()).require(table, true);
    List<RowStatements.Row> rows = toSortedRows(relation, entries);
    if (space == Spaces.PENDING) {
      Sql lowering = new OutboxStart(table.table()).appendLowering(new Sql(), rows.get(0).key());
      try (PreparedStatement statements = session.preparePipeline(lowering)) {
        statements.execute();
      }
    }
    if (useCopy && tryCopy(session, relation, rows)) {
      return true;
    }
    try (PreparedStatement put =
        session.prepare(RowStatements.put(new Sql(), relation.name(), rows))) {
      put.executeUpdate();
    }
    return false;
  }

  /**
   * Converts entries to rows in key order. Keeps only the last entry for each key, because a
   * statement cannot write a row twice.
   */
  private static List<RowStatements.Row> toSortedRows(Relation relation, List<Entry> entries) {
    List<RowStatements.Row> sorted = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      sorted.add(
          new RowStatements.Row(relation.key(entry.key()), entry.writeId(), entry.value(), null));
    }
    // The sort is stable, and linear if the input is already sorted.
    sorted.sort(Comparator.comparing(RowStatements.Row::key));
    List<RowStatements.Row> rows = new ArrayList<>(sorted.size());
    for (RowStatements.Row row : sorted) {
      int last = rows.size() - 1;
      if (last >= 0 && rows.get(last).key().equals(row.key())) {
        rows.set(last, row);
      } else {
        rows.add(row);
      }
    }
    return rows;
  }

  /** Copies the rows. Returns false, having written nothing, if a key already exists. */
  private static boolean tryCopy(Session session, Relation relation, List<RowStatements.Row> rows)
      throws SQLException {
    session.execute("SAVEPOINT copy");
    try {
      session.copy(CopyEncoder.sql(relation.name()), copy -> CopyEncoder.write(copy, rows));
      return true;
    } catch (SQLException e) {
      if (!SqlErrors.isUniqueViolation(e)) {
        throw e;
      }
      session.execute("ROLLBACK TO SAVEPOINT copy");
      return false;
    }
  }
}
