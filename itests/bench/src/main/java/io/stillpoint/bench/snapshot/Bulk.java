package io.stillpoint.bench.snapshot;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Fills a table of a server that is stopped, past its protocol: what takes minutes over HTTP takes
 * seconds, and the file is one that the server could have written.
 */
public final class Bulk {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int TOGETHER_BYTES = 8 << 20;

  private Bulk() {}

  /** Opens a server's database in this process. */
  public static SqliteInstance open(Path database) throws IOException, InterruptedException {
    CompletableFuture<String> began = new CompletableFuture<>();
    SqliteInstance instance =
        SqliteInstance.start(
            Settings.file("local", database),
            (status, reason) -> began.complete(status == InstanceStatus.SERVING ? "" : reason));
    try {
      String refusal = began.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      if (refusal.isEmpty()) {
        return instance;
      }
      instance.close();
      throw new IOException(refusal);
    } catch (ExecutionException | TimeoutException e) {
      instance.close();
      throw new IOException(database + " cannot be opened", e);
    }
  }

  /** The table of a name. */
  public static StoredTable table(StorageEngine storage, String name) throws IOException {
    return storage.tables(Deadline.after(PATIENCE)).stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IOException("there is no table " + name));
  }

  /** Where a table's items lie on PostgreSQL. */
  public static String postgresRelation(StoredTable table) {
    return "stillpoint.t_" + table.id().toString().replace("-", "") + "_items";
  }

  /**
   * Writes items.
   *
   * @param items what each number stands for
   * @param order the numbers, in the order in which they are written
   */
  public static void load(
      StorageEngine storage,
      StoredTable table,
      IntFunction<Map<String, AttributeValue>> items,
      List<Integer> order) {
    KeySchema schema = TableDocument.decode(table.document()).key();
    List<Entry> together = new ArrayList<>();
    long bytes = 0;
    for (int number : order) {
      Map<String, AttributeValue> item = items.apply(number);
      EntryKey key = ItemEntry.key(schema, item);
      Entry entry =
          new Entry(
              key,
              WriteId.fresh(),
              ItemEntry.value(key, Math.toIntExact(ItemSize.of(item)), CanonicalJson.encode(item)));
      together.add(entry);
      bytes += entry.value().length();
      if (bytes > TOGETHER_BYTES) {
        storage.load(table.at(), Spaces.ITEMS, together, Deadline.after(PATIENCE));
        together.clear();
        bytes = 0;
      }
    }
    storage.load(table.at(), Spaces.ITEMS, together, Deadline.after(PATIENCE));
  }

  /** So many numbers from 0 on. */
  public static List<Integer> inOrder(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  /** The same numbers, scattered, in the same way each time. */
  public static List<Integer> scattered(int count) {
    List<Integer> numbers = new ArrayList<>(inOrder(count));
    Collections.shuffle(numbers, new Random(20261201));
    return numbers;
  }

  /** An item of {@link io.stillpoint.bench.load.Items}' shape: 450 bytes. */
  public static Map<String, AttributeValue> item(int number) {
    return item(number, 433);
  }

  /** An item of that shape with so much data. */
  public static Map<String, AttributeValue> item(int number, int data) {
    return Map.of(
        "pk", AttributeValue.s(String.format(Locale.ROOT, "p%04d", number / 100)),
        "sk", AttributeValue.s(String.format(Locale.ROOT, "s%03d", number % 100)),
        "data", AttributeValue.s("x".repeat(data)));
  }
}
