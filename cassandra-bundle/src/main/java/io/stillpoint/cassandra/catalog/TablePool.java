package io.stillpoint.cassandra.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.cassandra.catalog.CatalogRows.RowName;
import io.stillpoint.cassandra.catalog.CatalogRows.Update;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.Schema;
import io.stillpoint.cassandra.layout.Space;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Assigns item and index spaces to reusable CQL tables, because DDL is slow and each CQL table
 * costs memory on every node. A space gets a table of its own until the pool is full. Sharing is
 * correct, but a scan must skip the other spaces' partitions. Thread-safe.
 *
 * @param limit the maximum number of CQL tables in the pool
 */
public record TablePool(Database database, CatalogRows rows, int limit) {
  private static final String PREFIX = "entries_";

  /**
   * The pool's row in the catalog.
   *
   * @param version increases with every assignment, so that a table cannot be both assigned and
   *     retired
   * @param created the number of tables ever added. Names are not reused, so a late DROP is
   *     harmless
   */
  private record State(long version, long created, List<String> tables) {
    @Nullable Bytes encode() {
      return version == 0
          ? null
          : new BlobWriter()
              .number(version)
              .number(created)
              .list(tables, (table, out) -> out.text(table))
              .finish();
    }

    Update changeTo(long nextCreated, List<String> nextTables) {
      return new Update(
          RowName.POOL, encode(), new State(version + 1, nextCreated, nextTables).encode());
    }
  }

  /** The placements of a table's spaces, and the updates to apply together with its record. */
  record Assignment(Map<Integer, String> placements, List<Update> updates) {}

  /** Extends a table's placements to all of its pooled spaces, creating CQL tables as necessary. */
  Assignment assign(StoredTable table, Map<Integer, String> existing, Deadline deadline) {
    List<Integer> added =
        table.spaces().stream()
            .filter(space -> Schema.isPooled(space) && !existing.containsKey(space))
            .sorted()
            .toList();
    if (added.isEmpty()) {
      return new Assignment(existing, List.of());
    }
    State state = state(deadline);
    Map<String, Integer> usage = usage(state, deadline);
    Map<Integer, String> placements = new HashMap<>(existing);
    long created = state.created();
    for (int space : added) {
      if (!usage.containsValue(0) && usage.size() < limit) {
        String name = PREFIX + created++;
        Schema.createEntryTable(database, name, deadline);
        usage.put(name, 0);
      }
      String leastUsed = Collections.min(usage.keySet(), Comparator.comparing(usage::get));
      usage.merge(leastUsed, 1, Integer::sum);
      placements.put(space, leastUsed);
    }
    return new Assignment(
        placements, List.of(state.changeTo(created, List.copyOf(usage.keySet()))));
  }

  /**
   * Takes a removed space's CQL table out of the pool, unless another space uses it or the pool
   * changes concurrently.
   */
  void tryRetire(Space removed, Deadline deadline) {
    State state = state(deadline);
    List<String> remaining = new ArrayList<>(state.tables());
    if (remaining.remove(removed.cqlTable())
        && rows.tables(deadline).stream().noneMatch(record -> sharesTable(record, removed))) {
      rows.applyOnce(List.of(state.changeTo(state.created(), remaining)), deadline);
    }
  }

  private static boolean sharesTable(TableRecord record, Space space) {
    return record.placements().entrySet().stream()
        .anyMatch(placed ->
            placed.getValue().equals(space.cqlTable())
                && record.baseId() + placed.getKey() != space.id());
  }

  /** Returns whether a CQL table that was once assigned has left the pool and may be dropped. */
  public boolean isRetired(String cqlTable, Deadline deadline) {
    if (!cqlTable.startsWith(PREFIX)) {
      return false;
    }
    State state = state(deadline);
    return Long.parseLong(cqlTable.substring(PREFIX.length())) < state.created()
        && !state.tables().contains(cqlTable);
  }

  private State state(Deadline deadline) {
    Bytes blob = rows.get(RowName.POOL, deadline);
    if (blob == null) {
      return new State(0, 0, List.of());
    }
    BlobReader in = new BlobReader(blob);
    return new State(in.number(), in.number(), in.list(BlobReader::text));
  }

  /** Counts the spaces in each table of the pool. */
  private Map<String, Integer> usage(State state, Deadline deadline) {
    Map<String, Integer> usage = new LinkedHashMap<>();
    state.tables().forEach(table -> usage.put(table, 0));
    for (TableRecord record : rows.tables(deadline)) {
      record
          .placements()
          .values()
          .forEach(table -> usage.computeIfPresent(table, (name, count) -> count + 1));
    }
    return usage;
  }
}
