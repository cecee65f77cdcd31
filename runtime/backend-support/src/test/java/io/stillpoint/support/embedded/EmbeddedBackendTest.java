package io.stillpoint.support.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.embedded.OrderedStore.Write;
import io.stillpoint.support.lifecycle.BackendInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the TCK cannot see from outside: how the adapter treats its store. */
@Tag("VEND-1")
@Timeout(60)
class EmbeddedBackendTest {
  private static final EntryKey KEY = key(0);

  @TempDir private Path folder;

  private final NavigableMap<Bytes, Bytes> disk = new TreeMap<>();
  private final List<String> misuses = new CopyOnWriteArrayList<>();
  private final List<FakeStore> opened = new CopyOnWriteArrayList<>();
  private final Semaphore entered = new Semaphore(0);
  private final CompletableFuture<Void> synced = new CompletableFuture<>();
  private final EmbeddedBackend backend =
      EmbeddedBackend.durable("fake", 2, (values, path) -> new FakeStore());

  /** Runs when a write is visible, but has not returned. */
  private volatile Consumer<List<Write>> sync = writes -> {};

  private BackendInstance instance;
  private StorageEngine storage;

  private final class FakeStore implements OrderedStore {
    private final AtomicInteger users = new AtomicInteger();
    private volatile boolean failed;
    private volatile boolean closed;

    FakeStore() {
      opened.add(this);
    }

    private void check(boolean misused, String how) {
      if (misused) {
        misuses.add(how);
      }
    }

    @Override
    public void write(List<Write> writes) {
      check(closed || failed, "a write after a close or failure");
      users.incrementAndGet();
      try {
        synchronized (disk) {
          writes.forEach(write -> disk.compute(write.key(), (key, old) -> write.value()));
        }
        sync.accept(writes);
      } catch (RuntimeException e) {
        failed = true;
        throw e;
      } finally {
        users.decrementAndGet();
      }
    }

    @Override
    public Snapshot snapshot() {
      check(closed, "a snapshot after the close");
      users.incrementAndGet();
      NavigableMap<Bytes, Bytes> copy = content();
      return new Snapshot() {
        @Override
        public Bytes get(Bytes key) {
          check(closed, "a get after the close");
          return copy.get(key);
        }

        @Override
        public void range(
            Bytes from, Bytes to, boolean backwards, BiPredicate<Bytes, Bytes> visitor) {
          check(closed, "a range after the close");
          for (var entry : copy.subMap(from, to).entrySet()) {
            if (!visitor.test(entry.getKey(), entry.getValue())) {
              return;
            }
          }
        }

        @Override
        public void close() {
          check(closed, "a release after the close");
          users.decrementAndGet();
        }
      };
    }

    @Override
    public void close() {
      check(closed || users.get() != 0, "a second close, or one while in use");
      closed = true;
    }
  }

  @AfterEach
  void closesEveryStoreSafely() {
    synced.complete(null);
    if (instance != null) {
      instance.close();
    }
    assertEquals(List.of(), misuses);
    assertTrue(opened.stream().allMatch(store -> store.closed));
  }

  @Test
  void syncsDifferentKeysTogetherAndKeepsReading() throws Exception {
    StoredTable table = openWithTable();
    holdSyncs();
    var puts = IntStream.range(0, 40).mapToObj(i -> put(table, key(i), deadline())).toList();
    entered.acquire(puts.size());
    ReadKey other = new ReadKey(table.id(), Spaces.ITEMS, key(99));
    assertEquals(
        1,
        Stages.await(storage.read(List.of(table.at()), List.of(other), true, deadline())).size());
    synced.complete(null);
    puts.forEach(put -> assertInstanceOf(CommitOutcome.Applied.class, put.join()));
  }

  @Test
  void keepsLocksOfHungWriteAfterAnsweringIt() throws Exception {
    StoredTable table = openWithTable();
    holdSyncs();
    var hung = put(table, KEY, Deadline.after(Duration.ofSeconds(1)));
    entered.acquire();
    assertInstanceOf(CommitOutcome.Unknown.class, hung.join());
    assertInstanceOf(CommitOutcome.Transient.class, put(table, KEY, soon()).join());
    assertThrows(TransientException.class, () -> storage.delete(table.at(), soon()));
  }

  @Test
  void closesStoreOnlyAfterItsCallsAndSnapshots() throws Exception {
    StoredTable table = openWithTable();
    TableSnapshot snapshot = instance.snapshots().openTableSnapshot("1", "T", deadline());
    holdSyncs();
    var hung = put(table, KEY, deadline());
    entered.acquire();
    var waiting = put(table, KEY, deadline());
    Thread closer = Threads.start("closer", instance::close);
    assertInstanceOf(CommitOutcome.Unknown.class, hung.join());
    assertInstanceOf(CommitOutcome.Transient.class, waiting.join());
    assertThrows(IOException.class, () -> backend.open(settings()), "the folder stays locked");
    synced.complete(null);
    closer.join();
    assertThrows(SnapshotExpiredException.class, () -> snapshot.items().next());
    snapshot.close();
  }

  @Test
  void reopensStoreAfterFailedWrite() throws Exception {
    StoredTable table = openWithTable();
    failNextWrite();
    assertInstanceOf(CommitOutcome.Unknown.class, put(table, KEY, deadline()).join());
    await(() -> put(table, KEY, deadline()).join() instanceof CommitOutcome.Applied);
    assertEquals(2, opened.size());
  }

  @Test
  void doesNotReplaceFailedStoreInMemoryWithEmptyOne() throws Exception {
    BlockingQueue<InstanceStatus> statuses = new LinkedBlockingQueue<>();
    EmbeddedBackend memory = EmbeddedBackend.nonDurable("fake", 1, values -> new FakeStore());
    instance =
        memory.start(
            memory.schema().read(settings()),
            null,
            (status, reason) -> {
              statuses.add(status);
              if (status == InstanceStatus.FAILED) {
                // Delays the close, so that the failure alone must stop the calls.
                synced.join();
              }
            });
    assertEquals(InstanceStatus.SERVING, statuses.take());
    failNextWrite();
    assertThrows(OutcomeUnknownException.class, () -> instance.storage().join("d", deadline()));
    assertThrows(TransientException.class, () -> instance.storage().join("d", deadline()));
    assertEquals(InstanceStatus.FAILED, statuses.take());
  }

  @Test
  void resumesDropInSmallWrites() throws Exception {
    StoredTable table = openWithTable();
    List<Entry> entries =
        IntStream.range(0, 5500)
            .mapToObj(i -> new Entry(key(i), WriteId.fresh(), Bytes.utf8("v")))
            .toList();
    storage.load(table.at(), Spaces.ITEMS, entries, deadline());
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    sync =
        writes -> {
          sizes.add(writes.size());
          if (sizes.size() == 3) {
            synced.join();
            throw new IllegalStateException("disk full");
          }
        };
    assertEquals(Optional.empty(), storage.delete(table.at(), deadline()));
    synced.complete(null);
    await(() -> content().keySet().equals(Set.of(Layout.FORMAT, Layout.NEXT_SPACE)));
    assertEquals(2, opened.size());
    assertTrue(Collections.max(sizes) <= 2000, sizes::toString);
  }

  @Test
  void refusesOtherDataBeforeAnyWrite() {
    sync = writes -> misuses.add("a write to unknown data");
    disk.put(Bytes.utf8("someone's key"), Bytes.utf8("value"));
    assertRefused("not Stillpoint's");
    disk.put(Layout.FORMAT, Layout.number(2));
    assertRefused("has format 2");
  }

  private void assertRefused(String reason) {
    String message = assertThrows(IOException.class, () -> backend.open(settings())).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void initializesNothingWhereServerExpectsData() throws Exception {
    for (Path path : List.of(folder, folder.resolve("missing"))) {
      CompletableFuture<String> reported = new CompletableFuture<>();
      StatusListener listener =
          new StatusListener() {
            @Override
            public void changed(InstanceStatus status, String reason) {
              reported.complete(status + " " + reason);
            }

            @Override
            public Optional<String> creationRefusal(String location) {
              return Optional.of("expected data");
            }
          };
      SettingValues values =
          backend.schema().read(Map.of("instance", "a", "path", path.toString()));
      try (BackendInstance refused = backend.start(values, null, listener)) {
        assertEquals("FAILED expected data", reported.get());
        assertThrows(TransientException.class, () -> refused.storage().tables(deadline()));
      }
    }
    assertEquals(Map.of(), content());
    assertFalse(Files.exists(folder.resolve("missing")));
  }

  /** Vendors' users have these bytes, so a change needs a new format number. */
  @Test
  void writesFormatOne() throws Exception {
    StoredTable table = openWithTable();
    storage.join("d", deadline());
    storage.load(
        table.at(), 2, List.of(new Entry(KEY, new WriteId(1, 2), Bytes.utf8("v"))), deadline());
    String id = Bytes.utf8(table.id().toString()).hex();
    String spaces =
        IntStream.range(0, 7)
            .mapToObj(i -> "%08x%016x".formatted(i, i))
            .collect(Collectors.joining());
    assertEquals(
        List.of(
            "62=64",
            "63=0000000000000007",
            "6500000000000000023000003f=0000000000000001000000000000000276",
            "66=0000000000000001",
            "6e31000054=74" + id,
            "74%s=0024%s000131000154%016x00000007%s7b7d"
                .formatted(id, id, table.revision(), spaces)),
        content().entrySet().stream()
            .map(entry -> entry.getKey().hex() + "=" + entry.getValue().hex())
            .toList());
  }

  private Map<String, String> settings() {
    return Map.of("instance", "test", "path", folder.toString());
  }

  private StoredTable openWithTable() throws IOException {
    instance = backend.open(settings());
    storage = instance.storage();
    return storage.create(
        new NewTable(TableId.random(), "1", "T", Spaces.FIXED, Bytes.utf8("{}")), deadline());
  }

  private NavigableMap<Bytes, Bytes> content() {
    synchronized (disk) {
      return new TreeMap<>(disk);
    }
  }

  private void holdSyncs() {
    sync =
        writes -> {
          entered.release();
          synced.join();
        };
  }

  private void failNextWrite() {
    sync =
        writes -> {
          sync = later -> {};
          throw new IllegalStateException("disk full");
        };
  }

  private CompletableFuture<CommitOutcome> put(StoredTable table, EntryKey key, Deadline deadline) {
    Change put = Change.put(table.id(), Spaces.ITEMS, key, Expectation.any(), Bytes.utf8("v"));
    return storage
        .commit(new Batch(WriteId.fresh(), List.of(table.at()), List.of(put)), deadline)
        .toCompletableFuture();
  }

  private static EntryKey key(int number) {
    return new EntryKey(Bytes.utf8("" + number), Bytes.utf8("?"));
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofMillis(50));
  }

  private static void await(BooleanSupplier condition) {
    assertTrue(Wait.until(deadline(), Duration.ofMillis(5), condition));
  }
}
