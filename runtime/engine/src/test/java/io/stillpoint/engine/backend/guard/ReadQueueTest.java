package io.stillpoint.engine.backend.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.ScanOrder;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.support.concurrent.Stages;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which reads reach the backends of a server with a heap of 128 MB. */
@Tag("NET-3")
class ReadQueueTest {
  private static final EntryKey KEY = new EntryKey(Bytes.utf8("p"), Bytes.EMPTY);

  private final ReadQueue queue = new ReadQueue(128 << 20, Runnable::run);
  private final Queue<CompletableFuture<List<Entry>>> running = new ArrayDeque<>();
  private final StorageEngine storage = instance("first");
  private final TableId table = newTable();

  @Test
  void assumesLargestItemsUntilTheyProveSmall() {
    read(storage, table, 300);
    assertEquals(2, running.size());
    answer(6, 100);
    assertEquals(294, running.size());
  }

  @Test
  void remembersLargestItem() {
    read(storage, table, 300);
    answer(1, 1 << 20);
    answer(200, 100);
    assertEquals(8, running.size());
  }

  @Test
  void refusesReadThatCannotStartInTime() {
    read(storage, table, 2);
    CompletionStage<?> late = read(storage, table, Duration.ZERO);
    String message =
        ClientMessages.summarize(assertThrows(TransientException.class, () -> Stages.await(late)));
    assertTrue(message.endsWith("give the server a larger heap."), message);

    answer(2, 4_000_000);
    assertEquals(0, running.size());
    read(storage, table, 10);
    assertEquals(2, running.size());
  }

  @Test
  void servesOthersBesideReadsThatHang() {
    read(storage, table, 10);
    for (int i = 0; i < 10; i++) {
      read(storage, newTable(), 10);
    }
    assertEquals(4, running.size(), "two further tables use the reserve");
    read(instance("second"), newTable(), 10);
    assertEquals(5, running.size(), "another instance gets one read");
    read(storage, SystemTables.STAMPS.id(), 10);
    assertEquals(15, running.size(), "the engine's own records do not wait");
  }

  /** Returns an instance whose reads run until the test answers them. */
  private StorageEngine instance(String name) {
    Object backend =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              CompletableFuture<List<Entry>> read = new CompletableFuture<>();
              running.add(read);
              return read;
            });
    BackendMonitor monitor = new BackendMonitor(name, violation -> {});
    return new GuardedStorage(
        (StorageEngine) backend, ScanOrder.KEY, monitor, Runnable::run, queue);
  }

  private void answer(int reads, int itemBytes) {
    Entry item = new Entry(KEY, WriteId.fresh(), Bytes.wrap(new byte[itemBytes]));
    for (int i = 0; i < reads; i++) {
      running.remove().complete(List.of(item));
    }
  }

  private static void read(StorageEngine storage, TableId table, int times) {
    for (int i = 0; i < times; i++) {
      read(storage, table, Duration.ofMinutes(1));
    }
  }

  private static CompletionStage<?> read(StorageEngine storage, TableId table, Duration timeout) {
    return storage.read(
        List.of(new TableRevision(table, 1)),
        List.of(new ReadKey(table, Spaces.ITEMS, KEY)),
        true,
        Deadline.after(timeout));
  }

  private static TableId newTable() {
    return new TableId(UUID.randomUUID());
  }
}
