package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.Observers;
import io.stillpoint.tck.harness.Observers.Pauses;
import io.stillpoint.tck.harness.Race;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Races every call that carries a revision against the calls that change it. */
@Tag("DDB-5")
public abstract class FenceContract extends ContractTest {
  private static final int WRITERS = 8;

  /** A gap in one kind of read shows only if a reader of that kind is preempted in it. */
  private static final int READERS = 4 * Read.values().length;

  private static final EntryKey MARKER = key("marker", "");

  /** The ways to write an entry. */
  enum Write {
    COMMIT,
    COMMIT_TO_TWO_TABLES,
    COMMIT_WITH_CHECK,
    DELETE,
    LOAD,
    LOAD_ITEMS,
    LOCKED_COMMIT
  }

  /** The ways to read an entry. */
  private enum Read {
    GET,
    SCAN,
    READ_EACH,
    RANGE_FORWARD,
    RANGE_BACKWARD
  }

  private StoredTable other;
  private volatile StoredTable table;

  @BeforeEach
  void createTables() {
    other = createTable("Other");
    table = createTable("Fenced");
  }

  @Test
  void appliesNoStaleCommitAfterAlter() throws Exception {
    appliesNoStaleWriteAfterAlter(Write.COMMIT);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COMMIT")
  @Tag(Contracts.FULL)
  void appliesNoStaleWriteAfterAlter(Write write) throws Exception {
    requireObservable(
        write != Write.LOCKED_COMMIT || backendUnderTest().locksKeys(),
        "key locks, which the backend does not support");
    raceAlter(write, 300, round -> alter());
  }

  /** An alter that creates or drops a space often takes other locks. */
  @Test
  @Tag(Contracts.FULL)
  void appliesNoStaleCommitAfterIndexChange() throws Exception {
    raceAlter(
        Write.COMMIT,
        200,
        round -> {
          Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
          if (round % 2 == 1) {
            spaces.add(Spaces.FIRST_INDEX + round);
          }
          table =
              storage().alter(table.id(), table.revision(), text("next"), spaces, Model.deadline());
        });
  }

  private void raceAlter(Write write, int rounds, Round alter) throws Exception {
    repeat(
        rounds,
        round -> {
          List<Entry> seen =
              duringWrites(
                  write,
                  () -> {
                    alter.run(round);
                    return readWriters();
                  });
          requireEqual(
              "DDB-5/late-write",
              write + " has no effect once alter has returned",
              seen,
              readWriters());
        });
  }

  /** A late write would appear once the table's ID is reused, as when a table is swapped back. */
  @Test
  @Tag(Contracts.FULL)
  void appliesNoStaleWriteAfterDelete() throws Exception {
    List<StoredTable> deleted = new ArrayList<>();
    repeat(
        100,
        round -> {
          table = createTable("Deleted" + round);
          deleted.add(table);
          duringWrites(
              round % 2 == 0 ? Write.COMMIT : Write.LOAD,
              () -> storage().delete(table.at(), Model.deadline()));
        });
    for (StoredTable old : deleted) {
      table = new Model(this::storage).create(old.id(), old.name(), old.revision() + 1000);
      requireEqual(
          "DDB-5/late-write",
          "a deleted table leaves no entries",
          List.of(),
          Facts.scan(storage(), table.at(), Spaces.ITEMS));
    }
  }

  @Test
  @Tag(Contracts.FULL)
  void showsStaleReaderNothingNewer() throws Exception {
    put(table.at(), MARKER, "" + table.revision());
    try (Observers readers = new Observers(work(), READERS, Pauses.PREEMPTED, this::readMarker)) {
      repeat(
          1000,
          round ->
              readers.write(() -> {
                alter();
                put(table.at(), MARKER, "" + table.revision());
              }));
    }
  }

  private void readMarker(int reader) {
    TableRevision planned = table.at();
    try {
      Entry marker = readMarker(Read.values()[reader % Read.values().length], planned);
      require(
          "DDB-5/late-read",
          "a read at revision " + planned.revision() + " sees no write of a later one",
          Long.parseLong(marker.value().utf8()) <= planned.revision(),
          () -> "a write at revision " + marker.value().utf8());
    } catch (StaleRevisionException e) {
      // The fence held.
    }
  }

  private Entry readMarker(Read kind, TableRevision planned) {
    return switch (kind) {
      case GET -> read(planned, Spaces.ITEMS, MARKER);
      case SCAN -> Facts.scan(storage(), planned, Spaces.ITEMS).get(0);
      case READ_EACH -> {
        List<ReadKey> keys = List.of(new ReadKey(planned.table(), Spaces.ITEMS, MARKER));
        yield Stages.await(storage().readEach(List.of(planned), keys, true, Model.deadline()))
            .get(0);
      }
      case RANGE_FORWARD, RANGE_BACKWARD -> {
        KeyRange range =
            new KeyRange.OfPartition(
                MARKER.partition(), SortRange.ALL, kind == Read.RANGE_BACKWARD);
        RangeRequest request =
            new RangeRequest(planned, Spaces.ITEMS, range, 1, 1000, Fetch.VALUES, true);
        yield Stages.await(storage().range(request, Model.deadline())).entries().get(0);
      }
    };
  }

  @Test
  @Tag(Contracts.FULL)
  void letsOneCatalogChangeWin() throws Exception {
    repeat(
        100,
        round -> {
          StoredTable created =
              onlyWinner("creates of one name", 4, caller -> createTable("Contested" + round));
          StoredTable altered =
              onlyWinner("alters of one revision", 4, caller -> alter(created, "by " + caller));
          requireEqual(
              "DDB-5/one-winner",
              "the winner's record is stored",
              Optional.of(altered),
              storage().describe(created.id(), Model.deadline()));
          onlyWinner(
              "an alter and a delete of one revision",
              2,
              caller -> caller == 0 ? alter(altered, "last") : delete(altered));
        });
  }

  /** Returns the table as it was if the backend has removed it at once. */
  private StoredTable delete(StoredTable old) {
    return storage().delete(old.at(), Model.deadline()).orElse(old);
  }

  /** Races calls, and returns the result of the one that succeeds. */
  private StoredTable onlyWinner(String calls, int callers, IntFunction<StoredTable> call)
      throws Exception {
    List<StoredTable> winners =
        new ArrayList<>(
            this.<StoredTable>race(
                calls,
                callers,
                caller ->
                    () -> {
                      try {
                        return call.apply(caller);
                      } catch (StaleRevisionException
                          | TableInUseException
                          | TableNotFoundException
                          | TransientException e) {
                        return null;
                      }
                    }));
    winners.removeIf(Objects::isNull);
    requireEqual(
        "DDB-5/one-winner", "of concurrent " + calls + ", one succeeds", 1, winners.size());
    return winners.get(0);
  }

  /** Runs a change of the revision while writers keep using the old one, until all are rejected. */
  private <T> T duringWrites(Write write, Callable<T> change) throws Exception {
    TableRevision planned = table.at();
    CountDownLatch writing = new CountDownLatch(WRITERS / 2);
    AtomicBoolean changed = new AtomicBoolean();
    AtomicInteger stopped = new AtomicInteger();
    return Race.<T>run(
            WRITERS + 1,
            caller ->
                () -> {
                  if (caller == 0) {
                    try {
                      assertTrue(writing.await(30, TimeUnit.SECONDS), "writes succeed within 30 s");
                      work()
                          .count("changes of the revision during writes", stopped.get() < WRITERS);
                      return change.call();
                    } finally {
                      changed.set(true);
                    }
                  }
                  writeUntilRejected(write, planned, caller, changed, writing);
                  stopped.incrementAndGet();
                  return null;
                })
        .get(0);
  }

  private void writeUntilRejected(
      Write kind, TableRevision planned, int writer, AtomicBoolean changed, CountDownLatch writes) {
    while (true) {
      // Read first: a write that merely overlaps the change may succeed.
      boolean startedAfterChange = changed.get();
      if (!tryWrite(kind, planned, writer)) {
        return;
      }
      require(
          "DDB-5/late-write",
          kind + " with an outdated revision is rejected",
          !startedAfterChange,
          () -> "it was accepted");
      writes.countDown();
    }
  }

  /** Returns false if the write was not acknowledged. */
  private boolean tryWrite(Write kind, TableRevision planned, int writer) {
    List<Entry> entries = entriesOf(writer);
    List<TableRevision> oneTable = List.of(planned);
    try {
      return switch (kind) {
        case COMMIT -> isApplied(oneTable, puts(oneTable, entries));
        case COMMIT_TO_TWO_TABLES -> {
          // A backend might check only the first or the last table's revision.
          List<TableRevision> both =
              writer % 2 == 0 ? List.of(other.at(), planned) : List.of(planned, other.at());
          yield isApplied(both, puts(both, entries));
        }
        case COMMIT_WITH_CHECK -> {
          List<Change> changes = puts(oneTable, entries);
          EntryKey absent = key("w" + writer, "absent");
          changes.add(Change.check(planned.table(), Spaces.ITEMS, absent, Expectation.absent()));
          yield isApplied(oneTable, changes);
        }
        case DELETE ->
            isApplied(oneTable, puts(oneTable, entries))
                && isApplied(oneTable, deletes(planned, entries));
        case LOAD -> {
          storage().load(planned, Spaces.ITEMS, entries, Model.deadline());
          yield true;
        }
        case LOAD_ITEMS -> {
          storage().loadItems(planned, withIndexEntries(entries), Model.deadline());
          yield true;
        }
        case LOCKED_COMMIT -> commitUnderLock(planned, entries.get(0));
      };
    } catch (StaleRevisionException | TransientException | OutcomeUnknownException e) {
      return false;
    }
  }

  /**
   * Two writers send large batches, which widen any gap between a backend's check and its write.
   */
  private List<Entry> entriesOf(int writer) {
    int count =
        switch (writer) {
          case WRITERS -> backendUnderTest().repetitions(150);
          case WRITERS / 2 -> 20;
          default -> 1;
        };
    return IntStream.range(0, count)
        .mapToObj(i -> new Entry(key("w" + writer, "" + i), WriteId.fresh(), text("x")))
        .toList();
  }

  private static List<Change> puts(List<TableRevision> tables, List<Entry> entries) {
    List<Change> puts = new ArrayList<>();
    for (TableRevision each : tables) {
      for (Entry entry : entries) {
        puts.add(
            Change.put(each.table(), Spaces.ITEMS, entry.key(), Expectation.any(), entry.value()));
      }
    }
    return puts;
  }

  private static List<Change> deletes(TableRevision planned, List<Entry> entries) {
    return entries.stream()
        .map(entry -> Change.delete(planned.table(), Spaces.ITEMS, entry.key(), Expectation.any()))
        .toList();
  }

  private static List<LoadedItem> withIndexEntries(List<Entry> items) {
    return items.stream()
        .map(item -> new LoadedItem(item, Map.of(Spaces.FIRST_INDEX, item)))
        .toList();
  }

  private boolean commitUnderLock(TableRevision planned, Entry entry) {
    List<TableRevision> tables = List.of(planned);
    ReadKey key = new ReadKey(planned.table(), Spaces.ITEMS, entry.key());
    try (KeyLock lock = storage().lock(tables, List.of(key), Model.deadline()).orElseThrow()) {
      Batch batch = new Batch(WriteId.fresh(), tables, puts(tables, List.of(entry)));
      return lock.commit(batch) instanceof CommitOutcome.Applied;
    }
  }

  private boolean isApplied(List<TableRevision> tables, List<Change> changes) {
    return Commits.commit(storage(), new Batch(WriteId.fresh(), tables, changes), Model.deadline())
        instanceof CommitOutcome.Applied;
  }

  private void alter() {
    table = alter(table, "next");
  }

  private StoredTable alter(StoredTable old, String document) {
    return storage()
        .alter(old.id(), old.revision(), text(document), old.spaces(), Model.deadline());
  }

  private List<Entry> readWriters() {
    List<ReadKey> keys =
        IntStream.rangeClosed(1, WRITERS)
            .mapToObj(writer -> new ReadKey(table.id(), Spaces.ITEMS, key("w" + writer, "0")))
            .toList();
    return Stages.await(storage().read(List.of(table.at()), keys, true, Model.deadline()));
  }
}
