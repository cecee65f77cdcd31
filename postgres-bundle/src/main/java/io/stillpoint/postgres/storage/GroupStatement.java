package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.database.Sql;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Applies a group of single-item batches to one table in one statement, in which PostgreSQL
 * evaluates each expectation on the row that it writes.
 *
 * <p>PostgreSQL locks the items relation before it takes the statement's snapshot, so the fence
 * that the statement reads is current. The statement skips a batch if the fence has changed, one of
 * its locks is busy, its expectation fails or it deletes nothing. A {@link GroupTransaction} must
 * then find out why.
 */
final class GroupStatement {
  enum Operation {
    UPSERT,
    INSERT,
    UPDATE,
    DELETE
  }

  private static final String WAIT_FOR_TABLE =
      enterTable("pg_advisory_xact_lock_shared(?) IS NOT NULL");
  private static final String TRY_TABLE = enterTable("pg_try_advisory_xact_lock_shared(?)");

  private final List<PendingBatch> group;
  private final LockStripes.Mode mode;
  private final Map<Operation, List<RowChange>> changes = new EnumMap<>(Operation.class);

  /** Creates a statement for {@linkplain #accepts accepted} batches with distinct keys. */
  GroupStatement(List<PendingBatch> group, LockStripes.Mode mode) {
    this.group = group;
    this.mode = mode;
    for (PendingBatch batch : group) {
      RowChange change = batch.changes().get(0);
      changes
          .computeIfAbsent(operation(change.change()), operation -> new ArrayList<>())
          .add(change);
    }
    // All writers put rows in key order to avoid deadlocks.
    changes.values().forEach(rows -> rows.sort(Comparator.comparing(RowChange::key)));
  }

  /**
   * Returns whether a batch consists of one put or delete of an item, does not request the old
   * entry and has not been skipped.
   */
  static boolean accepts(PendingBatch pending) {
    Batch batch = pending.batch();
    Change change = batch.changes().get(0);
    return pending.skips() == 0
        && batch.changes().size() == 1
        && batch.tables().size() == 1
        && change.space() == Spaces.ITEMS
        && !change.wantOld()
        && (change.kind() == Change.Kind.PUT
            || (change.kind() == Change.Kind.DELETE
                && !change.expectation().equals(Expectation.absent())));
  }

  /**
   * Returns a subquery that checks the fence, takes the table-wide lock and limits further waits.
   */
  private static String enterTable(String lock) {
    return "(SELECT CASE WHEN "
        + lock
        + " THEN set_config('lock_timeout', '"
        + GroupWriter.LOCK_TIMEOUT_MILLIS
        + "', true) IS NOT NULL END"
        + " FROM fence f WHERE f.table_id = ? AND f.revision = ? AND f.state = 'LIVE')";
  }

  static Operation operation(Change change) {
    if (change.kind() == Change.Kind.DELETE) {
      return Operation.DELETE;
    }
    if (change.expectation().equals(Expectation.any())) {
      return Operation.UPSERT;
    }
    return change.expectation().equals(Expectation.absent()) ? Operation.INSERT : Operation.UPDATE;
  }

  /** Runs the statement and returns the outcomes of the batches that it did not skip. */
  Map<PendingBatch, CommitOutcome> run(Session session) throws SQLException {
    return run(session, sql(), group);
  }

  /** Runs a query that returns the write IDs of the batches that it has applied. */
  static Map<PendingBatch, CommitOutcome> run(Session session, Sql sql, List<PendingBatch> group)
      throws SQLException {
    Set<WriteId> written = new HashSet<>();
    try (PreparedStatement statement = session.prepare(sql);
        ResultSet rows = statement.executeQuery()) {
      while (rows.next()) {
        written.add(WriteId.of(rows.getBytes(1)));
      }
    }
    Map<PendingBatch, CommitOutcome> outcomes = new HashMap<>();
    for (PendingBatch pending : group) {
      if (written.contains(pending.batch().writeId())) {
        outcomes.put(pending, CommitOutcome.Applied.WITHOUT_OLD);
      }
    }
    return outcomes;
  }

  private Sql sql() {
    Sql sql = new Sql();
    if (changes.size() == 1) {
      Map.Entry<Operation, List<RowChange>> only = changes.entrySet().iterator().next();
      return append(sql, only.getKey(), only.getValue());
    }
    StringJoiner results = new StringJoiner(" UNION ALL");
    for (Map.Entry<Operation, List<RowChange>> each : changes.entrySet()) {
      Operation operation = each.getKey();
      sql.append(results.length() == 0 ? "WITH " : ", ").append(operation + "_rows AS (");
      append(sql, operation, each.getValue()).append(")");
      results.add(" SELECT w FROM " + operation + "_rows");
    }
    return sql.append(results.toString());
  }

  /**
   * Appends the statement for one operation. It returns the write IDs of the batches that it
   * applies.
   */
  private Sql append(Sql sql, Operation operation, List<RowChange> rows) {
    String items = rows.get(0).relation().name();
    return switch (operation) {
      case UPSERT, INSERT ->
          appendRows(
                  sql.append("INSERT INTO " + items + RowStatements.INSERT_COLUMNS), rows, "ptdwv")
              .append(
                  operation == Operation.UPSERT
                      ? RowStatements.OR_REPLACE
                      : " ON CONFLICT (p, d) DO NOTHING")
              .append(" RETURNING w");
      case UPDATE ->
          appendRows(sql.append("UPDATE " + items + " e SET w = k.w, v = k.v FROM "), rows, "pdwvx")
              .append(" AND " + RowStatements.MATCHES + " RETURNING e.w");
      case DELETE ->
          appendRows(sql.append("DELETE FROM " + items + " e USING "), rows, "pdwx")
              .append(" AND " + RowStatements.MATCHES + " RETURNING k.w");
    };
  }

  /** Appends the parameter rows, and a WHERE clause that keeps those whose stripes it can lock. */
  private Sql appendRows(Sql sql, List<RowChange> rows, String columns) {
    TableRevision table = group.get(0).batch().tables().get(0);
    return RowStatements.select(sql, rows.stream().map(RowChange::row).toList(), columns)
        .append(", unnest(?::bigint[]) AS s) k WHERE CASE WHEN ")
        .append(mode == LockStripes.Mode.WAIT_FOR_TABLE ? WAIT_FOR_TABLE : TRY_TABLE)
        .append(
            rows.get(0).needsExclusiveLock()
                ? " THEN pg_try_advisory_xact_lock(k.s) END"
                : " THEN pg_try_advisory_xact_lock_shared(k.s) END")
        .bind(rows.stream().mapToLong(RowChange::stripe).toArray())
        .bind(LockStripes.tableLock(table.table()))
        .bind(table.table().value())
        .bind(table.revision());
  }
}
