package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.testing.TestBackend;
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

/** How changed items come to a copy. */
@Tag("RT-5")
class CarrierTest {
  private static final int ITEMS = 60;
  private static final int ITEM_BYTES = 300_000;
  private static final long MOST_AT_ONCE = 10_000_000;

  private final Map<String, TestBackend> instances =
      Map.of(
          "local", TestBackend.inMemory(),
          "left", TestBackend.inMemory(),
          "right", TestBackend.inMemory());
  private final BackendDirectory backends = new BackendDirectory(true);
  private final List<Long> moved = new ArrayList<>();
  private SwapServer server;

  /** Which commit from now on is refused; 0 for none. */
  private int commitsUntilRefusal;

  /** Notes the bytes of the entries that each call takes or returns. */
  private StorageEngine watched(StorageEngine storage) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("commit") && --commitsUntilRefusal == 0) {
                return CompletableFuture.completedFuture(
                    new CommitOutcome.Transient("refused by the test"));
              }
              try {
                Object result = method.invoke(storage, arguments);
                moved.add(bytes(result));
                moved.add(
                    Stream.ofNullable(arguments)
                        .flatMap(Arrays::stream)
                        .mapToLong(CarrierTest::bytes)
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

  /** Has the table served by 'right', while 'left' is a copy that only the test writes to. */
  private void hold() {
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "right", false);
    server.awaitState("Music", "CUT_OVER");
    for (String side : List.of("left", "right")) {
      backends
          .services()
          .addStorage(watched(instances.get(side).storage()), SwapServer.properties(side));
    }
  }

  private void carry(int keys) {
    ChangeApplier carrier =
        new ChangeApplier(new SwapContext(backends, null, null, null, null, null, null, null));
    LocatedTable source = LocatedTable.of("right", server.stored("right", "Music"));
    LocatedTable copy = LocatedTable.of("left", server.stored("left", "Music"));
    List<Entry> dirty = carrier.readDirtyKeys(source, null, 2 * keys).entries();
    assertEquals(keys, dirty.size());
    carrier.replicate(source, copy, dirty);
  }

  @Test
  void largeItemsAreCarriedInPieces() {
    server.create("Music");
    hold();
    for (int i = 0; i < ITEMS; i++) {
      server.put("Music", i, "v".repeat(ITEM_BYTES));
    }
    carry(ITEMS);
    server.assertAlike("Music", "right", "left");
    long most = moved.stream().mapToLong(bytes -> bytes).max().orElseThrow();
    assertTrue(most < MOST_AT_ONCE, "[RT-5/memory] " + most + " bytes at once");
  }

  /** With two indexes an item is three deletes, so a batch ends between those of one item. */
  @Test
  void deletesThatWereBrokenOffLeaveNoIndexEntry() {
    server.create("Music", List.of("byG", "byGAgain"));
    for (int i = 0; i < ITEMS; i++) {
      server.put("Music", i, "short");
    }
    hold();
    for (int i = 0; i < ITEMS; i++) {
      server.delete("Music", i);
    }
    commitsUntilRefusal = 2;
    assertThrows(TransientException.class, () -> carry(ITEMS));
    carry(ITEMS);
    server.assertAlike("Music", "right", "left");
  }
}
