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

  /**
   * A write that follows the deletion shows when the ID is used again, as by a swap that returns.
   */
  @Test
  @Tag(Contracts.FULL)
  void appliesNoStaleWriteAfterDelete() throws Exception {
    List<StoredTable> deleted = new ArrayList<>();
    for (int round = 0; round < rounds(100); round++) {
      table = createTable("Deleted" + round);
      deleted.add(table);
      duringWrites(
          round % 2 == 0 ? Write.COMMIT : Write.LOAD,
          () -> storage().delete(table.at(), Model.deadline()));
    }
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
    try (Observers readers = new Observers(WRITERS, this::readMarker)) {
      repeat(
          1000,
          round -> {
            if (!readers.hasFailed()) {
              alter();
              put(table.at(), MARKER, "" + table.revision());
            }
          });
    }
  }

  private void readMarker(int reader) {
    TableRevision planned = table.at();
    try {
      Entry marker =
          switch (reader % 4) {
            case 0 -> read(planned, Spaces.ITEMS, MARKER);
            case 1 -> Facts.scan(storage(), planned, Spaces.ITEMS).get(0);
            case 2 ->
                Stages.await(
                        storage()
                            .readEach(
                                List.of(planned),
                                List.of(new ReadKey(planned.table(), Spaces.ITEMS, MARKER)),
                                true,
                                Model.deadline()))
                    .get(0);
            default -> {
              KeyRange range =
                  new KeyRange.OfPartition(MARKER.partition(), SortRange.ALL, reader > 4);
              yield Stages.await(
                      storage()
                          .range(
                              new RangeRequest(
                                  planned, Spaces.ITEMS, range, 1, 1000, Fetch.VALUES, true),
                              Model.deadline()))
                  .entries()
                  .get(0);
            }
          };
      require(
          "DDB-5/late-read",
          "a read at revision " + planned.revision() + " sees no write of a later one",
          Long.parseLong(marker.value().utf8()) <= planned.revision(),
          () -> "a write at revision " + marker.value().utf8());
    } catch (StaleRevisionException e) {
      // The fence held.
    }
  }

  @Test
  @Tag(Contracts.FULL)
  void letsOneCatalogChangeWin() throws Exception {
    repeat(
        100,
        round -> {
          StoredTable created =
              onlyWinner("creates of one name", caller -> createTable("Contested" + round));
          StoredTable altered =
              onlyWinner("alters of one revision", caller -> alter(created, "by " + caller));
          requireEqual(
              "DDB-5/one-winner",
              "the winner's record is stored",
              Optional.of(altered),
              storage().describe(created.id(), Model.deadline()));
          onlyWinner(
              "an alter and a delete of one revision",
              caller ->
                  switch (caller) {
                    case 0 -> alter(altered, "last");
                    case 1 -> storage().delete(altered.at(), Model.deadline()).orElse(altered);
                    default -> null;
                  });
        });
  }

  private StoredTable onlyWinner(String calls, IntFunction<StoredTable> call) throws Exception {
    List<StoredTable> winners =
        new ArrayList<>(
            Race.<StoredTable>run(
                4,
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
    return Race.<T>run(
            WRITERS + 1,
            caller ->
                () -> {
                  if (caller == 0) {
                    try {
                      assertTrue(writing.await(30, TimeUnit.SECONDS), "writes succeed within 30 s");
                      return change.call();
                    } finally {
                      changed.set(true);
                    }
                  }
                  for (boolean late = false; write(write, planned, caller); late = changed.get()) {
                    require(
                        "DDB-5/late-write",
                        write + " with an outdated revision is rejected",
                        !late,
                        () -> "it was accepted");
                    writing.countDown();
                  }
                  return null;
                })
        .get(0);
  }

  /** Returns false if the write was rejected. Larger writes widen a gap between check and write. */
  private boolean write(Write write, TableRevision planned, int writer) {
    List<Entry> entries =
        IntStream.range(
                0, writer == WRITERS ? backendUnderTest().repetitions(150) : writer == 4 ? 20 : 1)
            .mapToObj(i -> new Entry(key("w" + writer, "" + i), WriteId.fresh(), text("x")))
            .toList();
    try {
      switch (write) {
        case LOAD -> storage().load(planned, Spaces.ITEMS, entries, Model.deadline());
        case LOAD_ITEMS ->
            storage()
                .loadItems(
                    planned,
                    entries.stream()
                        .map(item -> new LoadedItem(item, Map.of(Spaces.FIRST_INDEX, item)))
                        .toList(),
                    Model.deadline());
        case LOCKED_COMMIT -> {
          ReadKey at = new ReadKey(planned.table(), Spaces.ITEMS, entries.get(0).key());
          try (KeyLock lock =
              storage().lock(List.of(planned), List.of(at), Model.deadline()).orElseThrow()) {
            Change put = Change.put(at.table(), at.space(), at.key(), Expectation.any(), text("x"));
            return lock.commit(new Batch(WriteId.fresh(), List.of(planned), List.of(put)))
                instanceof CommitOutcome.Applied;
          }
        }
        default -> {
          List<TableRevision> tables =
              write != Write.COMMIT_TO_TWO_TABLES
                  ? List.of(planned)
                  : writer % 2 == 0 ? List.of(other.at(), planned) : List.of(planned, other.at());
          List<Change> puts = new ArrayList<>();
          tables.forEach(
              each ->
                  entries.forEach(
                      entry ->
                          puts.add(
                              Change.put(
                                  each.table(),
                                  Spaces.ITEMS,
                                  entry.key(),
                                  Expectation.any(),
                                  entry.value()))));
          if (write == Write.COMMIT_WITH_CHECK) {
            puts.add(
                Change.check(
                    planned.table(),
                    Spaces.ITEMS,
                    key("w" + writer, "absent"),
                    Expectation.absent()));
          }
          return isApplied(tables, puts)
              && (write != Write.DELETE
                  || isApplied(
                      tables,
                      puts.stream()
                          .map(
                              put ->
                                  Change.delete(
                                      put.table(), put.space(), put.key(), Expectation.any()))
                          .toList()));
        }
      }
      return true;
    } catch (StaleRevisionException | TransientException | OutcomeUnknownException e) {
      return false;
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
