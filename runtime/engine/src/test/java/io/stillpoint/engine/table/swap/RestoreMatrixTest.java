package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;
import static io.stillpoint.engine.table.swap.RestorableCluster.TABLE;
import static io.stillpoint.engine.table.swap.SwapServer.ACCOUNT;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.engine.table.recovery.TableCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up the source, the target or the metadata store at one step of a swap and restores it at a
 * later one, under two servers. The default build runs a sample and a soak run all cases. Select
 * cases with {@code -Dstillpoint.restores=REGEX}.
 */
@Tag("RT-5")
@Tag("restores")
@Tag("ci")
class RestoreMatrixTest {
  private static final List<List<String>> DATABASES =
      List.of(List.of("left"), List.of("right"), List.of("local"), List.of("local", "left"));
  private static final List<SwapStep> RESTORE_STEPS =
      List.of(SwapStep.VERIFIED, SwapStep.DRAINED, SwapStep.RECORDED, SwapStep.ENDED);
  private static final int SAMPLE = 3;

  @TempDir Path folder;

  /** One case. A null {@code backup} stands for the time before the swap. */
  private record Case(List<String> databases, SwapStep backup, SwapStep restore) {
    boolean backsUpBefore(SwapStep step) {
      return backup == null || backup.compareTo(step) < 0;
    }

    /** Returns whether a write made at a step reached a database that is not rewound past it. */
    boolean keeps(SwapStep written) {
      boolean afterCutover = written.compareTo(SwapStep.MOVED) >= 0;
      return !backsUpBefore(written)
          || (afterCutover
              ? !databases.contains("right")
              : !databases.contains("left") || restore.compareTo(SwapStep.MOVED) > 0);
    }

    boolean losesTable() {
      return databases.contains("right")
          && restore == SwapStep.ENDED
          && backsUpBefore(SwapStep.DRAINED);
    }
  }

  @TestFactory
  Stream<DynamicTest> servesOneCompleteCopyAfterRestore() {
    List<Case> cases = new ArrayList<>();
    for (List<String> databases : DATABASES) {
      for (SwapStep restore : RESTORE_STEPS) {
        cases.add(new Case(databases, null, restore));
        Stream.of(SwapStep.values())
            .takeWhile(step -> step != restore)
            .forEach(backup -> cases.add(new Case(databases, backup, restore)));
      }
    }
    long seed = Long.getLong("stillpoint.seed", System.nanoTime() & 0xFFFFFFF);
    System.out.println("RestoreMatrixTest: -Dstillpoint.seed=" + seed);
    Collections.shuffle(cases, new Random(seed));
    String selection = System.getProperty("stillpoint.restores", "");
    boolean all = Integer.getInteger("stillpoint.rounds", 1) > 1 || !selection.isEmpty();
    return cases.stream()
        .filter(one -> Pattern.compile(selection).matcher(one.toString()).find())
        .limit(all ? cases.size() : SAMPLE)
        .map(one -> DynamicTest.dynamicTest(one.toString(), () -> run(one)));
  }

  private void run(Case test) throws IOException {
    try (RestorableCluster cluster =
        new RestorableCluster(Files.createTempDirectory(folder, "case"))) {
      SwapServer server = cluster.first;
      List<SwapStep> writes = swapAndRestore(cluster, test);
      awaitIdle(server);
      Inventory inventory = server.deployment.inventory;
      await(
          "the monitor has run",
          () ->
              inventory
                  .find(table -> table.diagnose() == TableCopies.Diagnosis.NEWER_COPY)
                  .isEmpty());
      await("earlier routes have expired", Deadline.after(SwapServer.ROUTE_AGE)::hasPassed);
      if (acceptsWrites(cluster, "restored")) {
        assertComplete(server, test, writes);
      } else {
        assertEquals(TableSummary.Status.NEEDS_RECOVERY, server.tables.list().get(0).status());
      }

      if (test.losesTable()) {
        String problem = server.recovery.findings().get(0).problem();
        assertTrue(problem.contains("No complete copy"), problem);
        return;
      }
      await(() -> "all is recovered: " + server.recovery.findings(), () -> applyRemedy(server));
      assertTrue(acceptsWrites(cluster, "recovered"));
      if (!server.swaps.list().isEmpty()
          && server.awaitSettled(TABLE).state() == SwapSummary.State.CUT_OVER) {
        server.finish(TABLE);
      }
      assertComplete(cluster.second, test, writes);
      assertEquals(List.of(), server.recovery.findings());
    }
  }

  /** Returns the step of each write. The write at index i created the key {@code ITEMS + i}. */
  private static List<SwapStep> swapAndRestore(RestorableCluster cluster, Case test) {
    List<SwapStep> writes = new ArrayList<>();
    Set<SwapStep> seen = EnumSet.noneOf(SwapStep.class);
    AtomicBoolean restored = new AtomicBoolean();
    if (test.backup() == null) {
      test.databases().forEach(cluster::backUp);
    }
    cluster.onStep =
        step -> {
          synchronized (writes) {
            boolean first = seen.add(step);
            // A repeated step may follow the backup. The last CAUGHT_UP leaves a key for the pause.
            if (!restored.get()
                && (first || step == SwapStep.CAUGHT_UP)
                && step != SwapStep.PAUSED
                && step != SwapStep.DRAINED) {
              cluster.second.put(TABLE, SwapServer.ITEMS + writes.size(), "written");
              writes.add(first ? step : SwapStep.DRAINED);
            }
            if (first && step == test.backup()) {
              test.databases().forEach(cluster::backUp);
            } else if (first && step == test.restore()) {
              test.databases().forEach(cluster::restore);
              restored.set(true);
            }
            if (step == SwapStep.RECORDED && !restored.get()) {
              cluster.first.swaps.finish(ACCOUNT, List.of(TABLE));
            }
          }
        };
    synchronized (writes) {
      cluster.first.swap(TABLE, "right");
    }
    await("the database is restored", restored::get);
    return writes;
  }

  private static void awaitIdle(SwapServer server) {
    await(
        () -> "the swap is idle: " + server.swaps.list(),
        () ->
            server.swaps.list().stream()
                .allMatch(
                    swap -> swap.isSettled() || swap.problem().orElse("").contains("Run recover")));
  }

  /** Asserts that both servers either fail closed or write to the same copy, and returns which. */
  private static boolean acceptsWrites(RestorableCluster cluster, String value) {
    Client.Reply one = cluster.first.client.send("PutItem", SwapServer.putRequest(TABLE, 1, value));
    Client.Reply two =
        cluster.second.client.send("PutItem", SwapServer.putRequest(TABLE, 2, value));
    assertEquals(one.status(), two.status(), () -> one.text() + two.text());
    if (one.status() == 503) {
      return false;
    }
    assertTrue(
        cluster.second.get(TABLE, 1).contains(value) && cluster.first.get(TABLE, 2).contains(value),
        "[RT-5/split-brain]");
    return true;
  }

  private static void assertComplete(SwapServer server, Case test, List<SwapStep> writes) {
    int expected = SwapServer.ITEMS;
    for (int i = 0; i < writes.size(); i++) {
      boolean present = server.get(TABLE, SwapServer.ITEMS + i).contains("written");
      assertTrue(
          present || !test.keeps(writes.get(i)), "[RT-5/lost] the write at " + writes.get(i));
      expected += present ? 1 : 0;
    }
    String instance =
        server
            .context
            .tables()
            .resolve(TABLE, CallContext.forBackground(ACCOUNT, defaultDeadline()))
            .instance();
    assertEquals(
        expected,
        server.dump(instance, TABLE, Spaces.ITEMS).size(),
        "[RT-5/incomplete-served] items");
    assertEquals(
        expected,
        server.dump(instance, TABLE, SwapServer.INDEX).size(),
        "[RT-5/incomplete-served] index");
  }

  /**
   * Runs a suggested command, preferring the safe one and then the target. Returns true if none is
   * left.
   */
  private static boolean applyRemedy(SwapServer server) {
    List<Finding> found = server.recovery.findings();
    for (Finding one : found) {
      Remedy best =
          Collections.min(
              one.remedies(),
              Comparator.comparing(Remedy::kind)
                  .thenComparing(Remedy::name, Comparator.reverseOrder()));
      assertNotEquals("forget", best.name(), one::toString);
      server.recover(TABLE, best.name());
    }
    return found.isEmpty();
  }
}
