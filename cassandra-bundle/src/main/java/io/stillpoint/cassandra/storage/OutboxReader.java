package io.stillpoint.cassandra.storage;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.cassandra.catalog.OutboxLanes;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.RowRange;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads an outbox, whose entries can be in any of its {@linkplain OutboxLanes lanes}. Thread-safe.
 */
record OutboxReader(Database database, OutboxLanes lanes) {
  private static final int KEYS_PER_REQUEST = 100;
  private static final Cql FIND =
      Cql.plain("find", RowRange.SELECT + " WHERE k = ? AND space = ? AND key IN ?");

  /** Opens a range in key order. */
  RowSource open(Space space, KeyRange range, boolean consistent, Deadline deadline) {
    return RowScanner.merging(
        database,
        space,
        RowRange.slices(space.lanes(lanes.count(deadline)), range),
        range.backwards(),
        consistent,
        deadline);
  }

  /**
   * Returns a row for every key, indexed by {@link Space#row}. A row that exists has its lane's
   * address.
   */
  Map<RowKey, StoredRow> find(
      Space space, List<EntryKey> keys, boolean consistent, Deadline deadline) {
    List<ByteBuffer> joined =
        keys.stream().map(key -> ByteBuffer.wrap(key.joined().array())).toList();
    List<Request> requests = new ArrayList<>();
    for (Partition lane : space.lanes(lanes.count(deadline))) {
      for (int from = 0; from < joined.size(); from += KEYS_PER_REQUEST) {
        List<ByteBuffer> part =
            joined.subList(from, Math.min(joined.size(), from + KEYS_PER_REQUEST));
        requests.add(
            FIND.on(space.cqlTable(), lane.key(), space.id(), part).consistent(consistent));
      }
    }
    Map<RowKey, StoredRow> found = new HashMap<>();
    keys.stream().map(space::row).forEach(key -> found.put(key, StoredRow.of(key, null)));
    for (AsyncResultSet reply : database.executeAll(requests, deadline)) {
      for (Row row : reply.currentPage()) {
        StoredRow stored = RowRange.decode(space, row);
        found.put(space.row(EntryKey.split(stored.key().key())), stored);
      }
    }
    return found;
  }
}
