package io.stillpoint.tck.history.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.HistoryFile;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.Report;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks random histories of a linearizable table, with and without injected faults. */
@Tag("DDB-5")
@Tag("DDB-11")
@Tag("DDB-12")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("ci")
class SimulatedHistoriesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ROUNDS = 30 * Integer.getInteger("stillpoint.rounds", 1);

  private record Run(List<Entry> entries, Dump dump) {}

  @Test
  @Tag("histories")
  void acceptsValidHistoriesAndRejectsInjectedFaults() throws Exception {
    long seed = Long.getLong(LoadPlan.SEED, System.nanoTime());
    System.out.println("SimulatedHistoriesTest: -D" + LoadPlan.SEED + "=" + seed);
    HistoryChecker verdictOnly = new HistoryChecker(20_000_000, 16, Duration.ZERO);
    Set<Fault> injected = EnumSet.noneOf(Fault.class);
    for (int round = 0; round < ROUNDS; round++) {
      long roundSeed = seed + round;
      Run run = run(new LoadPlan(roundSeed, 6, 600, 0, 8, 3, 0.2), 15);
      Report legal = new HistoryChecker().check(run.entries, List.of(run.dump));
      assertTrue(legal.accepted(), () -> "seed " + roundSeed + ": " + legal);
      Random random = new Random(roundSeed);
      for (Fault fault : Fault.values()) {
        List<Entry> entries = new ArrayList<>(run.entries);
        Dump dump = fault.inject(entries, run.dump, random);
        if (dump == null) {
          continue;
        }
        injected.add(fault);
        Report broken = verdictOnly.check(entries, List.of(dump));
        assertFalse(broken.accepted(), () -> "seed " + roundSeed + ": " + fault + " not detected");
      }
    }
    assertEquals(EnumSet.allOf(Fault.class), injected, "faults injected in at least one round");
  }

  @Test
  @Tag("slow")
  void checksHundredThousandOperationsInSeconds() throws Exception {
    // Retry: on a busy machine, thread pauses can overlap more operations than the search allows.
    boolean searched = false;
    for (int tries = 3; !searched && tries > 0; tries--) {
      searched = isSearchedInSeconds(run(LoadPlan.standard(100_000), 2));
    }
    assertTrue(searched, "all three histories had weakly checked key groups");
  }

  private static boolean isSearchedInSeconds(Run run) {
    assertTrue(run.entries.size() >= 100_000, "operations " + run.entries.size());
    // Measure CPU time, because other builds may share the machine.
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();
    Report report = new HistoryChecker().check(run.entries, List.of(run.dump));
    Duration took = Duration.ofNanos(threads.getCurrentThreadCpuTime() - start);
    System.out.println(report + " in " + took.toMillis() + " ms of CPU time");
    assertTrue(report.accepted(), report::toString);
    assertTrue(took.compareTo(Duration.ofSeconds(20)) < 0, () -> "took " + took);
    return report.weaklyChecked().isEmpty();
  }

  @Test
  void roundTripsHistoryThroughFiles(@TempDir Path folder) throws Exception {
    Run run = run(new LoadPlan(7, 4, 400, 0, 4, 3, 0.2), 20);
    List<Entry> first = run.entries.stream().filter(e -> e.number() % 2 == 0).toList();
    List<Entry> second =
        run.entries.stream()
            .filter(e -> e.number() % 2 == 1)
            .map(e ->
                new Entry(
                    "other",
                    e.number(),
                    e.thread(),
                    e.operation(),
                    e.invoked(),
                    e.returned(),
                    e.outcome()))
            .toList();
    Path one = folder.resolve("one.jsonl");
    Path two = folder.resolve("two.jsonl");
    HistoryFile.write(one, "seed 7", first);
    HistoryFile.write(two, "seed 7", second);
    assertEquals(ordered(first), ordered(HistoryFile.read(one)));
    List<Entry> merged = HistoryFile.merge(List.of(one, two));
    assertEquals(run.entries.size(), merged.size());
    Report report = new HistoryChecker().check(merged, List.of(run.dump));
    assertTrue(report.accepted(), report::toString);
  }

  @Test
  void pausesAtAnOperationBoundary() throws Exception {
    History history = new History("p");
    try (MapClient client = new MapClient(1, 0);
        Workload load =
            Workload.start(
                new LoadPlan(1, 4, Long.MAX_VALUE, 20_000, 4, 3, 0.2), client, history, "p", "t")) {
      for (int i = 0; i < 20; i++) {
        load.pause(TIMEOUT);
        List<Entry> paused = history.entries();
        assertTrue(
            paused.stream().noneMatch(e -> e.outcome().toString().contains("still in flight")),
            "an operation is in flight while the workload is paused");
        assertEquals(paused.size(), history.entries().size());
        Report report =
            new HistoryChecker().check(paused, List.of(client.dump(WorkloadSchema.model("t"))));
        assertTrue(report.accepted(), report::toString);
        load.resume();
      }
      load.stop();
      load.await(TIMEOUT);
    }
  }

  private static List<Entry> ordered(List<Entry> entries) {
    return entries.stream().sorted(Comparator.comparingLong(Entry::number)).toList();
  }

  private static Run run(LoadPlan plan, int failuresPerThousand) throws Exception {
    History history = new History("p");
    try (MapClient client = new MapClient(plan.seed(), failuresPerThousand);
        Workload load = Workload.start(plan, client, history, "p", "t")) {
      load.await(TIMEOUT);
      return new Run(history.entries(), client.dump(WorkloadSchema.model("t")));
    }
  }
}
