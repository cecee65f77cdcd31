package io.stillpoint.postgres.storage;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Sql;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** Collects the net effect of the batches that a transaction has accepted so far. */
final class WriteSet {
  /** Sorted by relation and key, because all writers use that order to avoid deadlocks. */
  private final SortedMap<String, SortedMap<StoredKey, RowStatements.Row>> relations =
      new TreeMap<>();

  private final Map<TableId, StoredKey> lowestOutboxPuts = new LinkedHashMap<>();

  void add(RowChange change) {
    if (change.change().space() == Spaces.PENDING && change.change().kind() == Change.Kind.PUT) {
      lowestOutboxPuts.merge(
          change.change().table(), change.key(), BinaryOperator.minBy(StoredKey::compareTo));
    }
    if (change.change().kind() != Change.Kind.CHECK) {
      // The stored row has the version that the first change to it expected.
      rows(change)
          .merge(
              change.key(),
              change.row(),
              (first, last) ->
                  new RowStatements.Row(
                      last.key(), last.writeId(), last.value(), first.expected()));
    }
  }

  /**
   * Returns the entry that a change finds after the accepted batches, given the stored one. Null
   * means absent.
   */
  @Nullable Entry current(RowChange change, Entry stored) {
    RowStatements.Row row = rows(change).get(change.key());
    if (row == null) {
      return stored;
    }
    return row.value() == null
        ? null
        : new Entry(change.change().key(), row.writeId(), row.value());
  }

  private SortedMap<StoredKey, RowStatements.Row> rows(RowChange change) {
    return relations.computeIfAbsent(change.relation().name(), name -> new TreeMap<>());
  }

  /** Appends the statements, each ending with a semicolon. */
  Sql appendTo(Sql sql) {
    boolean hasPuts = false;
    for (var relation : relations.entrySet()) {
      List<RowStatements.Row> deletes = new ArrayList<>();
      List<RowStatements.Row> puts = new ArrayList<>();
      relation.getValue().values().forEach(row -> (row.value() == null ? deletes : puts).add(row));
      if (!deletes.isEmpty()) {
        RowStatements.delete(sql, relation.getKey(), deletes).append(";");
      }
      if (!puts.isEmpty()) {
        RowStatements.put(sql, relation.getKey(), puts).append(";");
        hasPuts = true;
      }
    }
    lowestOutboxPuts.forEach((table, key) -> new OutboxStart(table).appendLowering(sql, key));
    // Checks and deletes may write nothing, but the state they observed must still be replicated
    // before they are acknowledged.
    return hasPuts ? sql : sql.append(RowStatements.EMIT_WAL_RECORD + ";");
  }
}
