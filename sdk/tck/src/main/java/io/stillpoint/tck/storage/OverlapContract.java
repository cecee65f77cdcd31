package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;

import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.TwoProcesses;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies that two instances on one database, as OVERLAPPING allows, act as one. */
@Tag("DDB-5")
@Tag(Contracts.FULL)
public abstract class OverlapContract extends ContractTest {
  private static final EntryKey KEY = key("p", "a");

  @Test
  void fencesWritesThroughOtherInstance() throws Exception {
    try (BackendUnderTest.Instance second = backendUnderTest().open()) {
      Model model = new Model(second::storage);
      TableId id = model.create(TableId.random(), "Shared", 1).id();
      repeat(
          20,
          round -> {
            TableRevision old = model.table(id).at();
            put(old, KEY, "" + round);
            requireEqual(
                "DDB-11/other-instance",
                "an instance reads the other's writes",
                List.of(read(old, Spaces.ITEMS, KEY)),
                Facts.scan(second.storage(), old, Spaces.ITEMS));
            model.alter(id, text("v" + round), Set.of());
            CommitOutcome late =
                commit(old, Change.delete(id, Spaces.ITEMS, KEY, Expectation.any()));
            require(
                "DDB-5/other-instance",
                "an alter fences the other instance",
                late instanceof CommitOutcome.Stale,
                () -> late);
          });
    }
  }

  @Test
  void serializesCommitsOfBothInstances() throws Exception {
    StoredTable table = createTable("Shared");
    AtomicInteger wins = new AtomicInteger();
    try (BackendUnderTest.Instance second = backendUnderTest().open()) {
      repeat(
          300,
          round -> {
            Change insert =
                Change.put(
                    table.id(),
                    Spaces.ITEMS,
                    key("p" + round, ""),
                    Expectation.absent(),
                    text("x"));
            List<CommitOutcome> outcomes =
                race(
                    "inserts",
                    4,
                    caller ->
                        () ->
                            Commits.commit(
                                caller % 2 == 0 ? storage() : second.storage(),
                                new Batch(WriteId.fresh(), List.of(table.at()), List.of(insert)),
                                Model.deadline()));
            long applied =
                outcomes.stream().filter(CommitOutcome.Applied.class::isInstance).count();
            require(
                "DDB-11/other-instance",
                "at most one concurrent insert wins",
                applied <= 1,
                () -> outcomes);
            wins.addAndGet((int) applied);
          });
    }
    require("DDB-4/applied", "some write of a race is applied", wins.get() > 0, () -> "none");
  }

  @Test
  void serializesCommitsOfAnotherProcess() throws Exception {
    requireObservable(!Contracts.isBusy(), "commits of another process, which a busy run omits");
    StoredTable table = createTable("Shared");
    put(table.at(), KEY, "0");
    String id = table.id().toString();
    long revision = table.revision();
    TwoProcesses.requireNoLostUpdate(
        work(),
        "DDB-11/other-process",
        instance(),
        backendUnderTest().opener(),
        child -> {},
        open -> increment(open.storage(), new TableRevision(TableId.of(id), revision)));
  }

  private static OptionalLong increment(StorageEngine storage, TableRevision table) {
    List<ReadKey> keys = List.of(new ReadKey(table.table(), Spaces.ITEMS, KEY));
    Entry old =
        ContractAssertions.present(
            Stages.await(storage.read(List.of(table), keys, true, Model.deadline())).get(0),
            "the counter");
    long next = Long.parseLong(old.value().utf8()) + 1;
    Change put =
        Change.put(table.table(), Spaces.ITEMS, KEY, Expectation.unchanged(old), text("" + next));
    Batch batch = new Batch(WriteId.fresh(), List.of(table), List.of(put));
    return Commits.commit(storage, batch, Model.deadline()) instanceof CommitOutcome.Applied
        ? OptionalLong.of(next)
        : OptionalLong.empty();
  }
}
