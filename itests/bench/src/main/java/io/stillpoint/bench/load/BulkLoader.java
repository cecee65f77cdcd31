package io.stillpoint.bench.load;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.bench.server.Instances;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.format.entry.IndexEntry;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.sqlite.SqliteInstance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Loads the benchmark table directly through the storage API while the server is stopped. This
 * takes seconds instead of the minutes needed over HTTP, and produces the same stored format.
 */
public final class BulkLoader {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int BATCH_BYTES = 8 << 20;

  private BulkLoader() {}

  /** Creates the empty table on the default instance by starting the server briefly. */
  public static void createTable(Scratch folder) throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      server.shell().awaitInstances();
      BenchTable.createTable(server.client());
    }
  }

  /** Creates and fills the table on the default SQLite instance. See {@link #load}. */
  public static void createOnSqlite(
      Scratch folder, IntFunction<Map<String, AttributeValue>> items, List<Integer> order)
      throws Exception {
    createTable(folder);
    try (SqliteInstance instance = Instances.openSqlite(folder)) {
      load(instance.storage(), table(instance.storage()), items, order);
    }
  }

  /** Looks up the benchmark table. */
  public static StoredTable table(StorageEngine storage) throws IOException {
    return table(storage, "bench");
  }

  /** Looks up a table by name. */
  public static StoredTable table(StorageEngine storage, String name) throws IOException {
    return storage.tables(Deadline.after(TIMEOUT)).stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IOException("Table '" + name + "' does not exist"));
  }

  /** Returns the qualified name of the PostgreSQL relation that holds a table's items. */
  public static String postgresRelation(StoredTable table) {
    return "stillpoint.t_" + table.id().toString().replace("-", "") + "_items";
  }

  /**
   * Writes items and their index entries in large batches. Indexes must project all attributes.
   *
   * @param items creates the item for a number
   * @param order the item numbers in insertion order
   */
  public static void load(
      StorageEngine storage,
      StoredTable table,
      IntFunction<Map<String, AttributeValue>> items,
      List<Integer> order) {
    inBatches(
        table,
        items,
        order,
        batch -> storage.loadItems(table.at(), batch, Deadline.after(TIMEOUT)));
  }

  /** Like {@link #load}, but passes each batch to a writer, which must not keep the list. */
  public static void inBatches(
      StoredTable table,
      IntFunction<Map<String, AttributeValue>> items,
      List<Integer> order,
      Consumer<List<LoadedItem>> writer) {
    TableDefinition definition = TableDocument.decode(table.document());
    List<LoadedItem> batch = new ArrayList<>();
    long bytes = 0;
    for (int number : order) {
      LoadedItem item = encode(definition, items.apply(number));
      batch.add(item);
      bytes += item.item().value().length();
      if (bytes > BATCH_BYTES) {
        writer.accept(batch);
        batch.clear();
        bytes = 0;
      }
    }
    writer.accept(batch);
  }

  private static LoadedItem encode(TableDefinition table, Map<String, AttributeValue> item) {
    EntryKey key = ItemEntry.key(table.key(), item);
    WriteId writeId = WriteId.fresh();
    int size = Math.toIntExact(ItemSize.of(item));
    Bytes json = CanonicalJson.encode(item);
    Map<Integer, Entry> derived = new HashMap<>();
    for (IndexDefinition index : table.indexes()) {
      EntryKey indexKey = IndexEntry.key(index, key, item);
      derived.put(
          index.space(),
          new Entry(indexKey, writeId, new IndexEntry(key, writeId, json).value(indexKey, size)));
    }
    return new LoadedItem(new Entry(key, writeId, ItemEntry.value(key, size, json)), derived);
  }

  /** Returns the numbers from 0 to {@code count - 1}. */
  public static List<Integer> inOrder(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** Returns the numbers from 0 to {@code count - 1} in a repeatable random order. */
  public static List<Integer> shuffled(int count) {
    List<Integer> numbers = new ArrayList<>(inOrder(count));
    Collections.shuffle(numbers, new Random(20261201));
    return numbers;
  }

  /** Creates a 450-byte item as described in {@link BenchTable}. */
  public static Map<String, AttributeValue> item(int number) {
    return item(number, 433);
  }

  /** Creates an item whose data attribute has the given length. */
  public static Map<String, AttributeValue> item(int number, int dataBytes) {
    return Map.of(
        "pk", AttributeValue.s("p" + padded(number / 100, 4)),
        "sk", AttributeValue.s("s" + padded(number % 100, 3)),
        "data", AttributeValue.s("x".repeat(dataBytes)));
  }

  /** Creates a 450-byte item of the table {@code indexed}. Each index partition gets 100 items. */
  public static Map<String, AttributeValue> indexedItem(int number) {
    Map<String, AttributeValue> item = new HashMap<>(item(number, 403));
    AttributeValue group = AttributeValue.s("g" + padded(number / 100, 4));
    item.put("a", group);
    item.put("b", group);
    item.put("v", AttributeValue.s(padded(number, 14)));
    item.put("n", AttributeValue.n(Integer.toString(number % 2)));
    return item;
  }

  /** Pads with zeros. {@code String.format} would dominate the time of a large load. */
  private static String padded(int number, int digits) {
    String text = Integer.toString(number);
    return "0".repeat(Math.max(0, digits - text.length())) + text;
  }
}
