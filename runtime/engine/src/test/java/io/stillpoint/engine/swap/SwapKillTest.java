package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.tck.process.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * kill -9 of a server at each named step of a swap, while it writes to the table: the table is on
 * one side, has every write that was acknowledged, and the swap goes on. Once the databases are
 * opened again by the next server; once everything is on PostgreSQL, and a second server goes on
 * that serves the table all the time. A usual build takes a third of the steps, a soak all of them
 * both ways; {@code -Dstillpoint.seed=N} repeats a choice.
 */
@Tag("RT-5")
@Tag("kills")
class SwapKillTest {
  private static final boolean ALL = Integer.getInteger("stillpoint.rounds", 1) > 1;
  private static final Pattern NUMBER = Pattern.compile("'v':\\{'S':'(\\d+)'}");

  /** A key that the killed server does not write to. */
  private static final int OTHERS = 300;

  @TempDir private Path folder;

  private record Kill(SwapStep step, boolean besideAnother) {}

  @TestFactory
  Stream<DynamicTest> aKilledServersSwapGoesOn() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime() & 0xFFFFFFF);
    System.out.println("SwapKillTest: -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    List<SwapStep> steps = new ArrayList<>(List.of(SwapStep.values()));
    Collections.shuffle(steps, random);
    Stream<Kill> kills =
        ALL
            ? steps.stream().flatMap(step -> Stream.of(new Kill(step, false), new Kill(step, true)))
            : steps.subList(0, steps.size() / 3).stream()
                .map(step -> new Kill(step, random.nextBoolean()));
    return kills.map(
        kill ->
            DynamicTest.dynamicTest(
                kill.step() + (kill.besideAnother() ? " beside another server" : ""),
                () -> requireNothingLost(kill)));
  }

  private void requireNothingLost(Kill kill) throws Exception {
    String database = TestServer.createDatabase();
    try {
      Places places =
          new Places(
              folder.resolve(kill.step() + "-" + kill.besideAnother()).toAbsolutePath(),
              TestServer.port(),
              database,
              kill.besideAnother());
      Files.createDirectories(places.folder());
      if (kill.besideAnother()) {
        besideAnother(places, kill.step());
      } else {
        Map<Integer, Integer> acknowledged = killed(places, kill.step(), new AtomicReference<>());
        Map<String, TestBackend> instances = places.open();
        try (SwapServer next = new SwapServer(instances, (table, at) -> {}, KilledServer.LEASE)) {
          judge(next, kill.step(), acknowledged);
        } finally {
          instances.values().forEach(TestBackend::close);
        }
      }
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  private void besideAnother(Places places, SwapStep step) throws Exception {
    Map<String, TestBackend> instances = places.open();
    AtomicReference<WorkerProcess> doomed = new AtomicReference<>();
    // The swap is a job of both: whichever does the step, the one is killed at it.
    try (SwapServer other =
        new SwapServer(
            instances,
            (table, at) -> {
              if (at == step) {
                kill(doomed.get());
              }
            },
            KilledServer.LEASE)) {
      Map<Integer, Integer> acknowledged = killed(places, step, doomed);
      // Whatever state the table was left in, its next writer goes on.
      other.put(KilledServer.TABLE, OTHERS, "1");
      assertEquals(1, number(other, OTHERS), "[RT-5/second] its own write");
      judge(other, step, acknowledged);
    } finally {
      instances.values().forEach(TestBackend::close);
    }
  }

  private static void kill(WorkerProcess server) {
    try {
      server.kill();
    } catch (Exception e) {
      throw new AssertionError("not killed", e);
    }
  }

  /**
   * Runs a server to its end; the last acknowledged number of each key.
   *
   * @param running gets the server, for who may have to kill it
   */
  private static Map<Integer, Integer> killed(
      Places places, SwapStep step, AtomicReference<WorkerProcess> running) throws Exception {
    List<String> words = new ArrayList<>(places.words());
    words.add(step.name());
    Map<Integer, Integer> acknowledged = new HashMap<>();
    try (WorkerProcess server =
        WorkerProcess.begin(
            KilledServer.class,
            words,
            System.getProperty("stillpoint.tck.changedClasses"),
            List.of())) {
      running.set(server);
      for (String line = server.answer(); line != null; line = server.answer()) {
        String[] write = line.split(" ", 2);
        acknowledged.put(Integer.valueOf(write[0]), Integer.valueOf(write[1]));
      }
      server.awaitEnd();
      assertEquals(128 + 9, server.exit(), "killed at " + step);
    }
    return acknowledged;
  }

  private static void judge(SwapServer server, SwapStep step, Map<Integer, Integer> acknowledged) {
    assertTrue(acknowledged.size() >= KilledServer.KEYS, acknowledged::toString);
    requireWrites(server, step, acknowledged);
    boolean ends = step.compareTo(SwapStep.RECORDED) > 0;
    SwapSummary settled = server.awaitState(KilledServer.TABLE, ends ? "ENDED" : "CUT_OVER");
    assertEquals("", settled.problem());
    assertEquals("right", server.servedBy(KilledServer.TABLE), "[RT-5/one-side] " + step);
    requireWrites(server, step, acknowledged);
    assertEquals(
        server.dump("right", KilledServer.TABLE, Spaces.ITEMS).size(),
        server.dump("right", KilledServer.TABLE, SwapServer.INDEX).size(),
        "[RT-5/index] each item has its entry");
    if (ends) {
      assertEquals(null, server.stored("left", KilledServer.TABLE), "[RT-5/left-over] " + step);
    }
  }

  /** Each key has its last acknowledged number, or one that nobody was told of any more. */
  private static void requireWrites(
      SwapServer server, SwapStep step, Map<Integer, Integer> acknowledged) {
    acknowledged.forEach(
        (key, number) -> {
          int there = number(server, key);
          assertTrue(
              there == number || there == number + KilledServer.KEYS,
              () -> "[RT-5/lost] " + step + ": " + key + " is " + there + ", not " + number);
        });
  }

  private static int number(SwapServer server, int key) {
    String item = server.get(KilledServer.TABLE, key);
    Matcher number = NUMBER.matcher(item);
    assertTrue(number.find(), item);
    return Integer.parseInt(number.group(1));
  }
}
