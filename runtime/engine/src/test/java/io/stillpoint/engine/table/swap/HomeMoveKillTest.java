package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.table.lifecycle.TestEngine.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.engine.deployment.HomeMover.Step;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.tck.process.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends SIGKILL to a server at each step of a move from SQLite to PostgreSQL, and restarts it with
 * the old or the new {@code home=}. The default build runs one random case.
 */
@Tag("COORD-11")
@Tag("kills")
@Tag("ci")
class HomeMoveKillTest {
  @TempDir Path folder;

  @TestFactory
  Stream<DynamicTest> leavesExactlyOneUsableStore() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime() & 0xFFFFFFF);
    System.out.println("HomeMoveKillTest: -Dstillpoint.seed=" + seed);
    List<DynamicTest> cases = new ArrayList<>();
    for (Step step : Step.values()) {
      for (String home : List.of("local", "right")) {
        cases.add(DynamicTest.dynamicTest(step + ", home=" + home, () -> killAt(step, home)));
      }
    }
    Collections.shuffle(cases, new Random(seed));
    return cases.stream().limit(Integer.getInteger("stillpoint.rounds", 1) > 1 ? cases.size() : 1);
  }

  private void killAt(Step step, String home) throws Exception {
    String database = TestServer.createDatabase();
    InstanceLocations locations =
        new InstanceLocations(
            Files.createDirectory(folder.resolve(step + home)), TestServer.port(), database, false);
    List<String> arguments = new ArrayList<>(locations.toArguments());
    arguments.add(step.name());
    try (WorkerProcess child =
        WorkerProcess.launch(HomeMoveKillTest.class, arguments, null, List.of())) {
      child.awaitExit();
      assertEquals(137, child.exitStatus());
    }
    Map<String, TestBackend> instances = locations.open();
    try {
      if (step == Step.MARKED && home.equals("right")) {
        // Nothing has reached the target, so it is refused like any other wrong home=.
        try (SwapServer server = start(instances, home, locations)) {
          Waits.await("a rejection", () -> server.backends.admission().rejection(home).isPresent());
        }
      }
      try (SwapServer server = start(instances, step == Step.MARKED ? "local" : home, locations)) {
        assertRecovered(
            server.awaitServing(),
            instances,
            step.compareTo(Step.COMMITTED) < 0 ? "local" : "right");
      }
    } finally {
      instances.values().forEach(TestBackend::close);
      TestServer.dropDatabase(database);
    }
  }

  private static void assertRecovered(
      SwapServer server, Map<String, TestBackend> instances, String home) {
    assertEquals(home, server.deployment.metadata.home());
    instances.forEach((name, backend) -> {
      VersionedKeyValueStore rows = backend.coordination().keyValues();
      boolean usable =
          rows.get("store", "id", deadline()).isPresent()
              && rows.get("store", "move", deadline()).isEmpty();
      assertEquals(name.equals(home), usable, "whether the store on " + name + " is usable");
    });
    assertTrue(server.get("Music", 1).contains("kept"));
    server.create("After");
    HomeMoveTest.move(server, "right", step -> {});
    assertEquals("{'TableNames':['After','Music']}", server.client.ok("ListTables", "{}"));
  }

  private static SwapServer start(
      Map<String, TestBackend> instances, String home, InstanceLocations locations) {
    return new SwapServer(
        instances, (table, step) -> {}, KilledServer.LEASE, home, locations.folder());
  }

  /** Runs the child. Takes the arguments of {@link InstanceLocations}, followed by the step. */
  public static void main(String... args) {
    InstanceLocations locations = InstanceLocations.of(args);
    SwapServer server = start(locations.open(), "local", locations).awaitServing();
    server.create("Music");
    server.put("Music", 1, "kept");
    HomeMoveTest.move(
        server, "right", step -> KilledServer.killAt(Step.valueOf(args[args.length - 1]), step));
    System.exit(1);
  }
}
