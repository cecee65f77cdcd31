package io.stillpoint.tck.durability;

import static io.stillpoint.tck.harness.ContractAssertions.require;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.tck.durability.Script.Call;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.harness.Race;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that an embedded database syncs each call before acknowledging it, and that a crash
 * during a call leaves all of it or nothing. A kill cannot show a missing sync, because the page
 * cache survives.
 */
public abstract class CrashContract extends DiskContractTest {
  private static final int WRITERS = 8;

  @Test
  void survivesCrashDuringAndAfterEveryCall() throws IOException {
    recoverFrom((opener, disk, crashes) -> {
      BackendUnderTest.Instance child = opener.open();
      Script script = new Script(() -> child);
      for (Call call : Call.values()) {
        Map<String, String> before = script.expected();
        List<String> during = List.of();
        if (call.isAtomic()) {
          during = disk.saveKillsDuring(() -> script.run(call));
        } else {
          script.run(call);
        }
        String powerLoss = disk.savePowerLoss();
        Map<String, String> after = script.expected();
        during.forEach(image ->
            crashes.add(
                new Crash(
                    "DDB-12/torn-by-crash",
                    "a crash during " + call + " leaves all of it or nothing",
                    image,
                    "",
                    List.of(before, after))));
        if (call == Call.JOIN || !after.equals(before)) {
          crashes.add(
              new Crash(
                  "DDB-12/power-loss",
                  call + " is synced before it returns",
                  powerLoss,
                  "",
                  List.of(after)));
        }
      }
    });
  }

  /** Recovery must keep what it found, and leave the log as usable as a clean start does. */
  @Test
  void survivesSecondCrash() throws IOException {
    recoverFrom(
        (opener, disk, crashes) -> {
          BackendUnderTest.Instance child = opener.open();
          EnumSet.range(Call.JOIN, Call.BATCH).forEach(new Script(() -> child)::run);
        },
        (opener, disk, crashes) -> {
          BackendUnderTest.Instance child = opener.open();
          Model model = new Model(child::storage);
          TableId id = TableId.random();
          List<Runnable> calls =
              List.of(
                  () -> {},
                  () -> model.create(id, "Second", 1),
                  () -> model.commit(List.of(Script.put(id, Spaces.ITEMS, Script.entry("put")))),
                  () -> model.load(id, Spaces.ITEMS, List.of(Script.entry("loaded"))),
                  () -> model.alter(id, text("altered"), Set.of()),
                  () -> model.delete(id));
          for (Runnable call : calls) {
            call.run();
            String image = disk.savePowerLoss();
            crashes.add(
                new Crash(
                    "DDB-12/power-loss",
                    "recovered data and the calls after a recovery are synced",
                    image,
                    "",
                    List.of(Script.observe(child))));
          }
        });
  }

  /** In a group commit, every member must wait for a sync that began after its own write. */
  @Test
  void syncsEachOfConcurrentCommits() throws IOException {
    recoverFrom((opener, disk, crashes) -> {
      StorageEngine storage = opener.open().storage();
      StoredTable table = new Model(() -> storage).create(TableId.random(), "Group", 1);
      Race.run(
          WRITERS,
          writer ->
              () -> {
                for (int i = 0; i < 4; i++) {
                  Entry entry = Script.entry(writer + "-" + i);
                  assertInstanceOf(
                      CommitOutcome.Applied.class,
                      Commits.commit(storage, put(table, entry), Model.deadline()));
                  crashes.add(
                      powerLoss(
                          disk,
                          "each of concurrent commits is synced before it is Applied",
                          table,
                          entry));
                }
                return null;
              });
    });
  }

  /** The engine uses such a check to learn whether a write with an unknown outcome is durable. */
  @Test
  void syncsEntryThatCheckConfirms() throws IOException {
    recoverFrom((opener, disk, crashes) -> {
      StorageEngine storage = opener.open().storage();
      StoredTable table = new Model(() -> storage).create(TableId.random(), "Checked", 1);
      for (int i = 0; i < 5; i++) {
        Entry entry = Script.entry("" + i);
        Change check =
            Change.check(table.id(), Spaces.ITEMS, entry.key(), Expectation.unchanged(entry));
        CompletableFuture<CommitOutcome> write =
            Commits.begin(storage, put(table, entry), Model.deadline());
        assertTrue(
            Wait.until(
                Model.deadline(),
                Duration.ofMillis(1),
                () ->
                    Commits.commit(
                            storage,
                            new Batch(WriteId.fresh(), List.of(table.at()), List.of(check)),
                            Model.deadline())
                        instanceof CommitOutcome.Applied),
            "a check finds a committed entry");
        crashes.add(
            powerLoss(disk, "an entry is synced before a check of it is Applied", table, entry));
        Commits.await(write, Model.deadline());
      }
    });
  }

  /**
   * A sync of the simulated disk is slow, so a commit that is complete on return has waited for it.
   */
  @Test
  void doesNotWaitForSyncIfNonBlocking() throws IOException {
    boolean declared =
        Boolean.parseBoolean(
            String.valueOf(backendUnderTest().properties().get(BackendProperties.NON_BLOCKING)));
    requireObservable(declared, "NON_BLOCKING, which the backend does not declare");
    recoverFrom((opener, disk, crashes) -> {
      StorageEngine storage = opener.open().storage();
      StoredTable table = new Model(() -> storage).create(TableId.random(), "Prompt", 1);
      boolean waits =
          IntStream.range(0, 20)
              .allMatch(i ->
                  Commits.begin(storage, put(table, Script.entry("" + i)), Model.deadline())
                      .isDone());
      require(
          "VEND-4/non-blocking",
          "commit returns before its sync",
          !waits,
          () -> "it waited 20 times of 20");
    });
  }

  private static Batch put(StoredTable table, Entry entry) {
    return new Batch(
        entry.writeId(), List.of(table.at()), List.of(Script.put(table.id(), Spaces.ITEMS, entry)));
  }

  private static Crash powerLoss(Disk disk, String rule, StoredTable table, Entry entry) {
    String image = disk.savePowerLoss();
    String key = Facts.key(table, Spaces.ITEMS, entry.key());
    return new Crash(
        "DDB-12/power-loss", rule, image, key, List.of(Map.of(key, Facts.value(entry))));
  }
}
