package io.stillpoint.sqlite.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.Intents.BeginResult;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.coordination.PinnedRevision;
import io.stillpoint.api.coordination.Publication;
import io.stillpoint.api.coordination.StoreTransfer;
import io.stillpoint.api.coordination.StoreTransfer.Contents;
import io.stillpoint.api.coordination.StoreTransfer.Published;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import io.stillpoint.server.metadata.StoreLostException;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteFixture;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.coordination.EpochMark;
import io.stillpoint.support.coordination.Retention;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what the TCK's contracts cannot reach in the generic metadata store: faults, interleavings
 * and costs. SQLite serves as the storage, and each store object is one server.
 */
@Tag("COORD-12")
class GenericStoreTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration QUICK_BEATS = Duration.ofMillis(20);
  private static final Bytes VALUE = Bytes.utf8("value");

  @TempDir Path folder;
  private final List<GenericStore> stores = new ArrayList<>();
  private SqliteFixture database;
  private StorageEngine storage;

  /** Sees the name and the first argument of each storage call that the stores make. */
  private volatile BiConsumer<String, Object> beforeCall = (method, argument) -> {};

  @BeforeEach
  void open() {
    database = SqliteFixture.serving(new Settings("t", null, Duration.ZERO, 8, 1, 1));
    storage = database.instance.storage();
  }

  @AfterEach
  void close() {
    // Unlike stop, this waits for a heartbeat that is still writing to the folder.
    stores.forEach(GenericStore::close);
    database.close();
  }

  private GenericStore server(String id) {
    return server(id, HOUR);
  }

  private GenericStore server(String id, Duration heartbeatInterval) {
    StorageEngine observed =
        (StorageEngine)
            Proxy.newProxyInstance(
                StorageEngine.class.getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (self, method, arguments) -> {
                  beforeCall.accept(method.getName(), arguments[0]);
                  try {
                    return method.invoke(storage, arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
    Member member = new Member(id, new EpochMark(folder.resolve(id)), true, heartbeatInterval);
    stores.add(new GenericStore(observed, () -> member));
    return stores.get(stores.size() - 1);
  }

  private void onceBefore(String method, Runnable action) {
    beforeCall =
        (called, argument) -> {
          if (called.equals(method)) {
            beforeCall = (later, ignored) -> {};
            action.run();
          }
        };
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }

  private static boolean eventually(BooleanSupplier condition) {
    return Wait.until(Deadline.after(Duration.ofSeconds(20)), QUICK_BEATS, condition);
  }

  private static VersionedRow create(GenericStore store, String key) {
    return store.keyValues().create("c", key, VALUE, deadline());
  }

  private static FencingToken claimNewJob(GenericStore store, String id) {
    store.jobs().add(id, "q", VALUE, Duration.ZERO, deadline());
    return store.jobs().claim("q", "w", HOUR, deadline()).orElseThrow().token();
  }

  private static ClaimStatus checkpoint(GenericStore store, FencingToken token) {
    return store.jobs().checkpoint(token, VALUE, HOUR, deadline());
  }

  private static StoreTransfer transfer(GenericStore store) {
    return store.transfer().orElseThrow();
  }

  private StoredTable table() {
    return storage.tables(deadline()).stream()
        .filter(table -> table.name().equals("metadata"))
        .findAny()
        .orElseThrow();
  }

  private List<Entry> entries() {
    KeyRange all = new KeyRange.OfSpace(null, null);
    RangeRequest request =
        new RangeRequest(table().at(), Spaces.ITEMS, all, 1_000, 1 << 20, Fetch.VALUES, true);
    return Stages.await(storage.range(request, deadline())).entries();
  }

  /** Replaces the table's entries in one step, behind the stores' backs. */
  private void overwrite(List<Entry> entries) {
    TableRevision table = table().at();
    Map<EntryKey, Change> changes = new HashMap<>();
    for (Entry old : entries()) {
      changes.put(
          old.key(), Change.delete(table.table(), Spaces.ITEMS, old.key(), Expectation.any()));
    }
    for (Entry next : entries) {
      changes.put(
          next.key(),
          Change.put(table.table(), Spaces.ITEMS, next.key(), Expectation.any(), next.value()));
    }
    Batch batch = new Batch(WriteId.fresh(), List.of(table), List.copyOf(changes.values()));
    assertInstanceOf(CommitOutcome.Applied.class, Stages.await(storage.commit(batch, deadline())));
  }

  @Test
  void createsNothingUntilFirstChange() {
    GenericStore store = server("a");
    assertEquals(Optional.empty(), store.keyValues().get("c", "k", deadline()));
    assertEquals(List.of(), transfer(store).export(deadline()).rows());
    assertFalse(store.hasOtherServers(deadline()));
    assertEquals(List.of(), storage.tables(deadline()));
  }

  @Test
  void completesCreationThatWasInterrupted() {
    onceBefore("alter", GenericStoreTest::fail);
    assertThrows(TransientException.class, () -> create(server("a"), "k"));
    assertEquals(VALUE, create(server("b"), "k").value());
  }

  private static void fail() {
    throw new TransientException("injected");
  }

  @Test
  void keepsStoreThatAnotherServerCreatedMeanwhile() {
    GenericStore fast = server("fast");
    onceBefore("load", () -> create(fast, "first"));
    create(server("slow"), "second");
    assertEquals(2, fast.keyValues().list("c", "", 10, deadline()).size());
  }

  @Test
  void neverRecreatesDeletedTable() {
    GenericStore running = server("a");
    create(running, "k");
    storage.delete(table().id(), deadline());
    assertLost(running, "is missing");
    assertLost(server("new"), "is missing");
  }

  @Test
  void neverRecreatesTableOfRunningServerInEmptyDatabase() {
    GenericStore running = server("a");
    create(running, "k");
    storage.tables(deadline()).forEach(table -> storage.delete(table.id(), deadline()));
    assertLost(running, "is missing");
  }

  @Test
  void neverTakesEmptiedTableForEmptyStore() {
    GenericStore running = server("a");
    create(running, "k");
    overwrite(List.of());
    assertLost(running, "has been emptied");
    assertLost(server("new"), "has been emptied");
    assertEquals(List.of(), entries());
  }

  private static void assertLost(GenericStore store, String finding) {
    Contents empty = new Contents(1, 1, List.of(), List.of(), List.of(), List.of());
    List<Executable> calls =
        List.of(
            () -> store.keyValues().get("c", "k", deadline()),
            () -> store.keyValues().list("c", "", 1, deadline()),
            () -> store.intents().active(deadline()),
            () -> store.jobs().claim("q", "w", HOUR, deadline()),
            () -> store.hasOtherServers(deadline()),
            () -> create(store, "k"),
            () -> transfer(store).export(deadline()),
            () -> transfer(store).replace(empty, deadline()));
    for (Executable call : calls) {
      TransientException error = assertThrows(TransientException.class, call, "[COORD-12/lost]");
      assertTrue(StoreLostException.isCauseOf(error), error::toString);
      assertTrue(error.getMessage().contains(finding), error::getMessage);
    }
  }

  @Test
  @Tag("COORD-1")
  void neverReusesRevisionOfRowThatCameAndWentDuringCreate() {
    GenericStore slow = server("slow");
    GenericStore fast = server("fast");
    create(slow, "joined");
    List<Long> revisions = new ArrayList<>();
    onceBefore(
        "commit",
        () -> {
          revisions.add(create(fast, "k").revision());
          fast.keyValues().delete("c", "k", revisions.get(0), deadline());
        });
    assertTrue(create(slow, "k").revision() > revisions.get(0), "[COORD-1/floor]");
  }

  @Test
  @Tag("COORD-7")
  void fencesCommitThatWasPlannedInEarlierEpoch() {
    GenericStore paused = server("a");
    FencingToken token = claimNewJob(paused, "job");
    onceBefore("commit", () -> server("a").epoch(deadline()));
    assertEquals(ClaimStatus.FENCED, checkpoint(paused, token), "[COORD-7/in-flight]");
  }

  @Test
  @Tag("COORD-7")
  void noticesRestoreAlthoughAnotherServerSeemsPresent() {
    server("other").epoch(deadline());
    FencingToken token = claimNewJob(server("a"), "job");
    List<Entry> backup = entries();
    assertEquals(ClaimStatus.HELD, checkpoint(server("a"), token), "a restart alone fences nobody");

    overwrite(backup);
    assertEquals(ClaimStatus.FENCED, checkpoint(server("a"), token), "[COORD-7/rolled-back]");
  }

  @Test
  @Tag("COORD-7")
  void noticesRestoreWhileRunning() {
    GenericStore store = server("a", QUICK_BEATS);
    FencingToken token = claimNewJob(store, "job");
    List<Entry> backup = entries();
    assertTrue(eventually(() -> !entries().equals(backup)), "a heartbeat");
    List<Entry> later = entries();
    assertTrue(eventually(() -> !entries().equals(later)), "the end of that heartbeat");

    overwrite(backup);
    assertTrue(eventually(() -> checkpoint(store, token) == ClaimStatus.FENCED));
  }

  @Test
  void countsServerOnCopyOfItsDataFolder() {
    Member copied = new Member("a", null, true, QUICK_BEATS);
    GenericStore original = server("a", QUICK_BEATS);
    GenericStore copy = new GenericStore(storage, () -> copied);
    stores.add(copy);
    original.epoch(deadline());
    copy.epoch(deadline());
    assertTrue(eventually(() -> original.hasOtherServers(deadline())), "[COORD-12/same-id]");
    assertTrue(eventually(() -> copy.hasOtherServers(deadline())), "[COORD-12/same-id]");

    copy.stop();
    assertTrue(eventually(() -> !original.hasOtherServers(deadline())));
  }

  @Test
  void forgetsServerThatLeavesOrFallsSilent() {
    GenericStore patient = server("patient");
    GenericStore leaving = server("leaving");
    leaving.epoch(deadline());
    assertTrue(patient.hasOtherServers(deadline()));
    leaving.close();
    assertFalse(patient.hasOtherServers(deadline()));

    server("killed").epoch(deadline());
    GenericStore watcher = server("watcher", QUICK_BEATS);
    assertTrue(watcher.hasOtherServers(deadline()));
    assertTrue(eventually(() -> !watcher.hasOtherServers(deadline())));
  }

  @Test
  @Tag("COORD-11")
  void keepsPausedServerFromStoreThatIsBeingMoved() {
    GenericStore paused = server("paused");
    GenericStore mover = server("mover");
    create(paused, "early");
    String collection = GenericStore.MOVE_COLLECTION;
    onceBefore(
        "commit",
        () -> {
          mover.keyValues().create(collection, GenericStore.MOVE_KEY, VALUE, deadline());
          transfer(mover).export(deadline());
        });
    assertThrows(TransientException.class, () -> create(paused, "late"), "[COORD-11/paused]");
    assertThrows(TransientException.class, () -> paused.keyValues().get("c", "early", deadline()));

    VersionedRow marker =
        paused.keyValues().get(collection, GenericStore.MOVE_KEY, deadline()).orElseThrow();
    paused.keyValues().delete(collection, marker.key(), marker.revision(), deadline());
    assertEquals(VALUE, create(paused, "late").value());
  }

  @Test
  @Tag("COORD-11")
  void keepsContentsIfReplacementFailsAndCleansUpLater() {
    GenericStore store = server("a");
    VersionedRow kept = create(store, "kept");
    int size = entries().size();
    List<VersionedRow> rows = List.of(new VersionedRow("c", "new", 1, VALUE));
    Contents next = new Contents(1, 1, rows, List.of(), List.of(), List.of());

    onceBefore("alter", GenericStoreTest::fail);
    assertThrows(TransientException.class, () -> transfer(store).replace(next, deadline()));
    assertEquals(List.of(kept), store.keyValues().list("c", "", 10, deadline()));

    transfer(store).replace(next, deadline());
    assertEquals(rows, store.keyValues().list("c", "", 10, deadline()));
    assertEquals(size, entries().size());
  }

  @Test
  void neverRepeatsCommitWhoseOutcomeIsUnknown() {
    GenericStore store = server("a");
    create(store, "joined");
    onceBefore(
        "commit",
        () -> {
          throw new OutcomeUnknownException("injected");
        });
    assertThrows(OutcomeUnknownException.class, () -> create(store, "k"));
  }

  @Test
  @Tag("COORD-3")
  void forgetsCompletedIntentsButNoActiveOnes() {
    GenericStore store = server("a");
    List<Intent> intents =
        IntStream.range(0, Retention.KEPT_ROWS)
            .mapToObj(i -> new Intent("k" + i, "s" + i, "kind", VALUE, i == 1, Bytes.EMPTY))
            .toList();
    transfer(store)
        .replace(new Contents(1, 1, List.of(), intents, List.of(), List.of()), deadline());
    for (String key : List.of("new0", "new1")) {
      store.intents().begin(key, "s", "kind", VALUE, deadline());
      store.intents().complete(key, VALUE, deadline());
    }
    assertEquals(List.of(intents.get(1)), store.intents().active(deadline()));
    assertTrue(store.intents().complete("k1", VALUE, deadline()));

    assertEquals(
        List.of("k0", "k1"),
        Stream.of("k0", "k1", "k2", "new0", "new1")
            .filter(key ->
                store.intents().begin(key, key, "kind", VALUE, deadline())
                    instanceof BeginResult.Created)
            .toList());
  }

  @Test
  @Tag("COORD-5")
  void writesNoMoreForJobInLongQueue() {
    assertEquals(bytesWrittenForOneJob(1), bytesWrittenForOneJob(1_000));
  }

  private long bytesWrittenForOneJob(int queued) {
    GenericStore store = server("a");
    List<Job> jobs =
        IntStream.range(10_000, 10_000 + queued)
            .mapToObj(
                i -> new Job("j" + i, "q", VALUE, Job.State.READY, 0, "", VALUE, false, VALUE))
            .toList();
    transfer(store).replace(new Contents(1, 1, List.of(), List.of(), jobs, List.of()), deadline());
    List<Batch> batches = new ArrayList<>();
    beforeCall =
        (method, argument) -> {
          if (argument instanceof Batch batch) {
            batches.add(batch);
          }
        };
    FencingToken token = claimNewJob(store, "last");
    checkpoint(store, token);
    store.jobs().complete(token, VALUE, deadline());
    return batches.stream().mapToLong(Batch::bytes).sum();
  }

  @Test
  void startsScanOfQueueBehindCompletedJobs() {
    GenericStore store = server("a");
    for (int i = 0; i < 20; i++) {
      store.jobs().complete(claimNewJob(store, "j" + i), VALUE, deadline());
    }
    List<Long> starts = new ArrayList<>();
    beforeCall =
        (method, argument) -> {
          if (argument instanceof RangeRequest request) {
            starts.add(ByteBuffer.wrap(request.range().first().sort().array()).getLong());
          }
        };
    assertEquals(List.of(), store.jobs().unfinished("q", 10, deadline()));
    assertEquals(List.of(19L), starts);
  }

  /** The file has the table's document, and then each entry's key and value, in hexadecimal. */
  @Test
  void readsFormat3() throws IOException {
    List<String> lines;
    try (InputStream in = getClass().getResourceAsStream("generic-store-3.golden")) {
      lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    }
    server("creator").epoch(deadline());
    overwrite(
        lines.stream()
            .skip(1)
            .map(line -> line.split(" ", 2))
            .map(pair -> new Entry(EntryKey.split(hex(pair[0])), WriteId.fresh(), hex(pair[1])))
            .toList());
    storage.alter(table().id(), table().revision(), hex(lines.get(0)), Set.of(), deadline());

    GenericStore store = server("a");
    assertTrue(store.hasOtherServers(deadline()));
    Contents contents = transfer(store).export(deadline());
    Intent active = new Intent("active", "s", "kind", VALUE, true, Bytes.EMPTY);
    Job held = new Job("held", "q", VALUE, Job.State.CLAIMED, 1, "w", VALUE, false, Bytes.EMPTY);
    Publication publication = store.publications().find("p", deadline()).orElseThrow();
    assertEquals(
        new Contents(
            2,
            2,
            List.of(new VersionedRow("c", "k", 2, VALUE)),
            List.of(new Intent("done", "s", "kind", VALUE, false, VALUE), active),
            List.of(
                new Job("done", "q", VALUE, Job.State.DONE, 1, "w", Bytes.EMPTY, false, VALUE),
                held),
            List.of(
                new Published(
                    new Publication(publication.id(), "p", VALUE, 2, 1),
                    List.of(new PinnedRevision("c", "k", 2)),
                    List.of(VALUE)))),
        contents);
    assertEquals(
        new BeginResult.Busy(active), store.intents().begin("x", "s", "kind", VALUE, deadline()));
    assertEquals(Optional.of(held), store.jobs().find("held", deadline()));
    assertEquals(Optional.empty(), store.jobs().claim("q", "w", HOUR, deadline()));
  }

  @ParameterizedTest
  @CsvSource({"2, earlier build of Stillpoint (format 2)", "99, has format 99"})
  @Tag("RT-12")
  void refusesOtherFormatUnchanged(long format, String reason) {
    try (GenericStore creator = server("creator")) {
      create(creator, "k");
    }
    byte[] header = table().document().array().clone();
    ByteBuffer.wrap(header).putLong(format);
    storage.alter(table().id(), table().revision(), Bytes.wrap(header), Set.of(), deadline());
    List<StoredTable> tables = storage.tables(deadline());
    List<Entry> entries = entries();

    try (GenericStore store = server("a")) {
      for (Executable call :
          List.<Executable>of(
              () -> create(store, "other"),
              () -> store.jobs().find("j", deadline()),
              () -> transfer(store).export(deadline()))) {
        String message = assertThrows(InternalException.class, call).getMessage();
        assertTrue(message.contains(reason), message);
      }
    }
    assertEquals(tables, storage.tables(deadline()));
    assertEquals(entries, entries());
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }
}
