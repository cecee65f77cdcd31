package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.AdminClient;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Repeatedly stops, starts and refreshes a bundle while 32 connections send requests. {@code
 * -Dstillpoint.cycles=N} sets the number of cycles.
 *
 * <p>The test detected these manually injected defects: a group commit that rolls back; a thread or
 * file leaked on each start; a component or engine kept reachable; a snapshot that keeps its permit
 * after close; an engine that leaves snapshots open; and a cursor that ends without an error when
 * its backend stops.
 */
@Tag("RT-4")
@Tag("CONF-6")
@Tag("SNAP-8")
@Tag("cycles")
@ExtendWith(SharedServer.Stopped.class)
class DynamicsIT {
  private static final int CYCLES = Integer.getInteger("stillpoint.cycles", 1);
  private static final int CONNECTIONS = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** More than one snapshot page, so that an open snapshot still has items to fetch. */
  private static final int ITEMS = 3_000;

  private static final String SQLITE = "io.stillpoint.sqlite";
  private static final String ENGINE = "io.stillpoint.engine";

  private final ProcessResources resources = new ProcessResources();
  private final History history = new History("dynamics");
  private final Downtime downtime = new Downtime();
  private FelixServer server;
  private BundleControl bundle;
  private boolean expiresDirectSnapshots;
  private Path exports;
  private TableModel loaded;
  private TableModel idle;

  @Test
  void restartsSqliteBundleUnderLoad(@TempDir Path data, @TempDir Path folder) throws Exception {
    expiresDirectSnapshots = true;
    runCycles(SQLITE, data, folder);
    // The HTTP and engine bundles kept running, so every request must have a definite outcome.
    assertEquals(
        List.of(),
        history.entries().stream()
            .filter(entry -> entry.outcome() instanceof Outcome.Unknown)
            .limit(5)
            .toList(),
        "[definite outcomes] operations with an unknown outcome");
  }

  /** Refreshing the engine also refreshes the HTTP bundle, which imports from it. */
  @Test
  @Tag("slow")
  void restartsEngineBundleUnderLoad(@TempDir Path data, @TempDir Path folder) throws Exception {
    expiresDirectSnapshots = false;
    runCycles(ENGINE, data, folder);
  }

  private void runCycles(String symbolicName, Path data, Path folder) throws Exception {
    exports = folder;
    try (FelixServer started =
        FelixServer.startAt(
            ServerProcess.freePort(), data, "path=" + data.resolve("data/local.db"), "readers=8")) {
      server = started;
      bundle = new BundleControl(server, symbolicName);
      createTables();
      // Monitoring loads libraries and starts threads, which must not retain old bundles either.
      AdminClient admin = new AdminClient(server);
      for (String path : List.of("/metrics", "/api/tables", server.endpoint().toString())) {
        assertEquals(200, admin.get(path).statusCode(), path);
      }
      // Warm up, so that lazily created threads and files are part of the baseline.
      underLoad("first", 1);
      whileStopped(resources::recordBaseline);
      underLoad("more", CYCLES);
      whileStopped(resources::assertNoLeaks);
      bundle.assertOldLoadersCollected();
      downtime.assertOnly503s(history.entries());
      try (DynamoDbClient sdk = connect()) {
        Dump dump = SdkTable.dump(sdk, loaded);
        new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
      }
    }
  }

  private DynamoDbClient connect() {
    return SdkClient.connect(server.endpoint(), TIMEOUT, CONNECTIONS);
  }

  private void createTables() throws Exception {
    try (DynamoDbClient sdk = connect()) {
      loaded = SdkTable.create(sdk, "load", TIMEOUT);
      idle = SdkTable.create(sdk, "still", TIMEOUT);
      Workloads.preload(sdk, idle, new History("fill"), ITEMS);
    }
  }

  /** Runs cycles under load, then checks that no request is left in flight. */
  private void underLoad(String process, int cycles) throws Exception {
    try (DynamoDbClient sdk = connect()) {
      CountingClient client = new CountingClient(new SdkClient(sdk, loaded));
      try (Workload load =
          Workload.start(
              TableWorkload.plan(CONNECTIONS), client, history, process, loaded.name())) {
        for (int i = 0; i < cycles; i++) {
          cycle(client, Files.createDirectories(exports.resolve(process + i)));
        }
        load.stop();
        load.await(Workloads.TIMEOUT);
      }
    }
    assertEquals(0, callsInFlight(), "requests that still hold a slot");
  }

  /**
   * Runs a check while the engine and the backend are stopped, so that pool sizes do not affect
   * resource counts.
   */
  private void whileStopped(Runnable check) throws Exception {
    BundleControl engine = new BundleControl(server, ENGINE);
    BundleControl sqlite = new BundleControl(server, SQLITE);
    engine.stop();
    sqlite.stop();
    check.run();
    sqlite.start();
    engine.start();
    engine.awaitServing();
  }

  private void cycle(CountingClient client, Path folder) throws Exception {
    client.awaitAcknowledged();
    HeldSnapshots stopped =
        HeldSnapshots.open(
            server.context(), "local", idle.name(), Files.createDirectory(folder.resolve("a")));
    bundle.stop();
    long from = System.nanoTime();
    client.awaitCompleted();
    downtime.add(from, System.nanoTime());
    bundle.start();
    bundle.awaitServing();
    assertSnapshotsEnded(stopped);
    client.awaitAcknowledged();
    HeldSnapshots refreshed =
        HeldSnapshots.open(
            server.context(), "local", idle.name(), Files.createDirectory(folder.resolve("b")));
    bundle.refresh();
    assertSnapshotsEnded(refreshed);
    client.awaitAcknowledged();
  }

  private void assertSnapshotsEnded(HeldSnapshots held) throws Exception {
    held.assertExportFailed();
    if (expiresDirectSnapshots) {
      held.assertDirectSnapshotExpired();
    } else {
      held.assertDirectSnapshotComplete(ITEMS);
    }
  }

  private int callsInFlight() {
    return (int)
        ServiceHandle.of(server.context(), "io.stillpoint.engine.admin.Backends")
            .callFor("io.stillpoint.engine.admin.BackendDetails", "describe", "local")
            .call("callsInFlight");
  }
}
