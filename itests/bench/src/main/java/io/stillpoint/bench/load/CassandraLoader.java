package io.stillpoint.bench.load;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.cassandra.catalog.CatalogRows;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.format.item.AttributeValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Fills a Cassandra table without indexes while the server is stopped. Plain writes store the rows
 * that commits would, in a fraction of the time.
 */
public final class CassandraLoader {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Cql PUT =
      Cql.plain("load", "UPDATE %s SET entry = ?, lock = 0x, intent = 0x" + RowKey.WHERE);

  private CassandraLoader() {}

  /** Writes the items with the numbers from 0 to {@code count - 1}. */
  public static void load(
      Database database,
      StoredTable table,
      IntFunction<Map<String, AttributeValue>> items,
      int count) {
    Space space =
        new Definitions(new CatalogRows(database))
            .resolve(table.at(), Deadline.after(TIMEOUT))
            .space(Spaces.ITEMS);
    BulkLoader.inBatches(
        table, items, BulkLoader.inOrder(count), batch -> write(database, space, batch));
  }

  private static void write(Database database, Space space, List<LoadedItem> batch) {
    Map<Partition, List<Request>> writes = new HashMap<>();
    for (LoadedItem loaded : batch) {
      Entry item = loaded.item();
      RowKey row = space.row(item.key());
      writes
          .computeIfAbsent(row.partition(), key -> new ArrayList<>())
          .add(row.bind(PUT, List.of(StoredRow.encode(item.writeId(), item.value())), List.of()));
    }
    List<Request> requests = writes.values().stream().map(Request::batch).toList();
    Deadline deadline = Deadline.after(TIMEOUT);
    database.retrying(deadline, () -> database.executeAll(requests, deadline));
  }
}
