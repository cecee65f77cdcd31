package io.stillpoint.postgres.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Applies single-item batches of different tables in one round trip and one commit. It takes the
 * locks of a {@link GroupStatement}, and skips a batch in the same cases.
 *
 * <p>A statement that named the relations would differ for each combination of tables, so the
 * function {@code write_items} runs a small one for each batch.
 *
 * @param group batches that a GroupStatement {@linkplain GroupStatement#accepts accepts}
 */
record MixedStatement(List<PendingBatch> group) {
  private static final String INSERT = " (p, t, d, w, v) VALUES ($1, $2, $3, $4, $5)";
  private static final String MATCHING = " WHERE p = $1 AND d = $3 AND ($6 = '' OR w = $6)";

  /** All writers put rows in this order to avoid deadlocks. */
  private static final Comparator<RowChange> ORDER =
      Comparator.comparing(RowChange::relation).thenComparing(RowChange::key);

  /** Runs the statement and returns the outcomes of the batches that it did not skip. */
  Map<PendingBatch, CommitOutcome> run(Session session) throws SQLException {
    List<PendingBatch> sorted =
        group.stream().sorted(Comparator.comparing(MixedStatement::rowOf, ORDER)).toList();
    List<RowChange> rows = sorted.stream().map(MixedStatement::rowOf).toList();
    List<TableRevision> tables =
        sorted.stream().map(pending -> pending.batch().tables().get(0)).toList();
    Sql sql =
        new Sql()
            .append(
                "SELECT write_items(?::text[], ?::text[], ?::uuid[], ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
            .bind(rows.stream().map(row -> row.relation().name()).toArray(String[]::new))
            .bind(rows.stream().map(MixedStatement::statement).toArray(String[]::new))
            .bind(tables.stream().map(at -> at.table().toString()).toArray(String[]::new))
            .bind(tables.stream().mapToLong(TableRevision::revision).toArray())
            .bind(tables.stream().mapToLong(at -> LockStripes.tableLock(at.table())).toArray())
            .bind(rows.stream().mapToLong(RowChange::stripe).toArray())
            .bind(rows.stream().map(RowChange::needsExclusiveLock).toArray(Boolean[]::new))
            .bindColumn(rows, row -> row.key().prefix())
            .bindColumn(rows, row -> row.key().tail())
            .bindColumn(rows, row -> row.key().digest())
            .bindColumn(rows, row -> RowStatements.encode(row.writeId()))
            .bindColumn(
                rows, row -> Objects.requireNonNullElse(row.change().value(), Bytes.EMPTY).array())
            .bindColumn(rows, row -> RowStatements.encode(row.expectedWriteId()))
            .bind(Integer.toString(GroupWriter.LOCK_TIMEOUT_MILLIS));
    return GroupStatement.run(session, sql, group);
  }

  private static RowChange rowOf(PendingBatch pending) {
    return pending.changes().get(0);
  }

  private static String statement(RowChange row) {
    String items = row.relation().name();
    return switch (GroupStatement.operation(row.change())) {
      case UPSERT -> "INSERT INTO " + items + INSERT + RowStatements.OR_REPLACE;
      case INSERT -> "INSERT INTO " + items + INSERT + " ON CONFLICT (p, d) DO NOTHING";
      case UPDATE -> "UPDATE " + items + " SET w = $4, v = $5" + MATCHING;
      case DELETE -> "DELETE FROM " + items + MATCHING;
    };
  }
}
