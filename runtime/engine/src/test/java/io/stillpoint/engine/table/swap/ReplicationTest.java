package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.job.transfer.EntryLoader;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the replication of dirty keys to a swap target. */
@Tag("RT-5")
@Tag("ci")
class ReplicationTest {
  private static final int ITEMS = 60;
  private static final int ITEM_BYTES = 300_000;
  private static final long MAX_BYTES_PER_CALL = 10_000_000;

  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", TestBackend.inMemory(),
          "right", TestBackend.inMemory());
  private final TestDirectory backends = new TestDirectory(true);
  private final List<Long> bytesPerCall = new ArrayList<>();
  private SwapServer server;

  /** Counts down to the commit that fails; 0 disables the failure. */
  private int commitsUntilFailure;

  /** Wraps a backend to inject a commit failure and record the bytes that each call transfers. */
  private StorageEngine instrumented(StorageEngine storage) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("loadItems")) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
              }
              if (method.getName().equals("commit") && --commitsUntilFailure == 0) {
                return CompletableFuture.completedFuture(
                    new CommitOutcome.Transient("refused by the test"));
              }
              try {
                Object result = method.invoke(storage, arguments);
                bytesPerCall.add(bytes(result));
                bytesPerCall.add(
                    Stream.ofNullable(arguments)
                        .flatMap(Arrays::stream)
                        .mapToLong(ReplicationTest::bytes)
                        .sum());
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static long bytes(Object value) {
    Stream<?> elements = value instanceof List<?> list ? list.stream() : Stream.empty();
    return elements
        .filter(Objects::nonNull)
        .mapToLong(element -> element instanceof Entry entry ? entry.value().length() : 0)
        .sum();
  }

  @BeforeEach
  void start() {
    server = new SwapServer(instances, (table, step) -> {});
  }

  @AfterEach
  void stop() {
    server.close();
    backends.close();
    instances.values().forEach(TestBackend::close);
  }

  /** Moves the table to 'right', leaving a copy on 'left' that only the test writes to. */
  private void cutOver() {
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    server.awaitState("Music", "CUT_OVER");
    for (String instance : List.of("left", "right")) {
      backends
          .services()
          .addStorage(
              instrumented(instances.get(instance).storage()), SwapServer.properties(instance));
    }
  }

  private void replicate(int keys) {
    TableData source = new TableData(backends, backends.budget(), server.copyOn("right", "Music"));
    TableData target = new TableData(backends, backends.budget(), server.copyOn("left", "Music"));
    List<Entry> dirty = source.page(Spaces.DIRTY, null, 2 * keys).entries();
    assertEquals(keys, dirty.size());
    EntryLoader.replicate(source, target, dirty.stream().map(Entry::key).toList());
  }

  @Test
  void replicatesLargeItemsInBoundedBatches() {
    server.create("Music");
    cutOver();
    for (int i = 0; i < ITEMS; i++) {
      server.put("Music", i, "v".repeat(ITEM_BYTES));
    }
    replicate(ITEMS);
    server.assertCopiesEqual("Music", "right", "left");
    long largest = bytesPerCall.stream().mapToLong(bytes -> bytes).max().orElseThrow();
    assertTrue(largest < MAX_BYTES_PER_CALL, "[RT-5/memory] " + largest + " bytes in one call");
  }

  /** With two indexes, each item needs three deletes, so a batch boundary splits one item. */
  @Test
  void leavesNoIndexEntryAfterInterruptedDeletes() {
    server.create("Music", List.of("byG", "byGAgain"));
    for (int i = 0; i < ITEMS; i++) {
      server.put("Music", i, "short");
    }
    cutOver();
    for (int i = 0; i < ITEMS; i++) {
      server.delete("Music", i);
    }
    commitsUntilFailure = 2;
    assertThrows(TransientException.class, () -> replicate(ITEMS));
    replicate(ITEMS);
    server.assertCopiesEqual("Music", "right", "left");
  }
}
