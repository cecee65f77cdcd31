package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Updates the SQLite bundle while 32 connections send requests. The old bundle must release the
 * database file before the new one can open it.
 *
 * <p>SQLite usually finishes a request before its bundle stops, so this test does not detect a
 * missing drain. {@link FaultyBackendIT} checks the drain with a call that it holds in the backend.
 */
@Tag("RT-3")
@Tag("cycles")
@ExtendWith(SharedServer.Stopped.class)
class UpdateIT {
  private static final int UPDATES = Integer.getInteger("stillpoint.cycles", 1);

  /**
   * Limits the updates that follow {@link #UPDATES} while no update has met a request in flight.
   * About half of all updates meet none, because a request spends most of its time in the client.
   */
  private static final int MAX_EXTRA_UPDATES = 40;

  private static final int CONNECTIONS = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String SQLITE = "io.stillpoint.sqlite";

  @TempDir private Path data;
  @TempDir private Path jars;

  private final ProcessResources resources = new ProcessResources();
  private final History history = new History("update");
  private FelixServer server;
  private DynamoDbClient sdk;
  private TableModel table;
  private int updates;
  private int inFlight;
  private int suspended;

  @BeforeEach
  void startServer() throws Exception {
    server = FelixServer.start(data, "path=" + data.resolve("data/local.db"), "readers=8");
    sdk = SdkClient.connect(server.endpoint(), TIMEOUT, CONNECTIONS);
    table = SdkTable.create(sdk, "load", TIMEOUT);
  }

  @AfterEach
  void stopServer() {
    sdk.close();
    server.close();
  }

  private ServiceHandle update(Path jar) {
    return new PluginControl(server).update(jar);
  }

  private String rejectionOf(Path jar) {
    return assertThrows(RuntimeException.class, () -> update(jar)).getMessage();
  }

  /** Actions to perform while the workload runs. */
  @FunctionalInterface
  private interface Steps {
    void run(CountingClient client) throws Exception;
  }

  private void underLoad(String process, Steps steps) throws Exception {
    CountingClient client = new CountingClient(new SdkClient(sdk, table));
    try (Workload load =
        Workload.start(
            LoadPlan.standard(Long.MAX_VALUE).withThreads(CONNECTIONS),
            client,
            history,
            process,
            table.name())) {
      client.awaitAcknowledged();
      steps.run(client);
      client.awaitAcknowledged();
      load.stop();
      load.await(Workloads.TIMEOUT);
    }
  }

  @Test
  void updatesBundleWithoutClientErrors() throws Exception {
    Path one = BundleJar.withVersion(jars.resolve("one.jar"), "9.0.1");
    Path two = BundleJar.withVersion(jars.resolve("two.jar"), "9.0.2");
    BundleControl sqlite = new BundleControl(server, SQLITE);
    underLoad("first", client -> updateAndCheck(sqlite, client, two, "9.0.2"));
    whileStopped(resources::recordBaseline);
    underLoad(
        "more",
        client -> {
          for (int i = 0; i < UPDATES || (inFlight == 0 && i < UPDATES + MAX_EXTRA_UPDATES); i++) {
            updateAndCheck(sqlite, client, i % 2 == 0 ? one : two, i % 2 == 0 ? "9.0.1" : "9.0.2");
          }
        });
    assertTrue(inFlight > 0, "no request was in flight at any of " + updates + " updates");
    assertTrue(suspended > 0, "no request waited for the new bundle");
    assertEquals(List.of(), clientErrors(), "[client errors]");
    whileStopped(resources::assertNoLeaks);
    sqlite.assertOldLoadersCollected();
    new HistoryChecker()
        .check(history.entries(), List.of(SdkTable.dump(sdk, table)))
        .assertAccepted();
    System.out.println(
        updates
            + " updates: "
            + inFlight
            + " requests were in flight, "
            + suspended
            + " waited; the longest request took "
            + TableWorkload.longestMillis(history.entries())
            + " ms");
  }

  private void updateAndCheck(
      BundleControl sqlite, CountingClient client, Path jar, String version) {
    String before = sqlite.version();
    sqlite.trackLoader();
    ServiceHandle change = update(jar);
    assertEquals(before, change.call("before"));
    assertEquals(version, change.call("after"));
    assertEquals(version, sqlite.version());
    assertEquals(List.of("local"), change.call("serving"));
    assertEquals(0, change.call("callsAborted"), "calls that the drain did not wait for");
    updates++;
    inFlight += (int) change.call("callsInFlight");
    suspended += (int) change.call("callsParked");
    client.awaitAcknowledged();
  }

  private List<Entry> clientErrors() {
    return TableWorkload.errors(history.entries()).limit(5).toList();
  }

  /** Runs a check while the engine and the backend are stopped, as {@link DynamicsIT} does. */
  private void whileStopped(Runnable check) throws Exception {
    BundleControl engine = new BundleControl(server, "io.stillpoint.engine");
    BundleControl sqlite = new BundleControl(server, SQLITE);
    engine.stop();
    sqlite.stop();
    check.run();
    sqlite.start();
    engine.start();
    engine.awaitServing();
  }

  @Test
  @Tag("slow")
  void rollsBackFailedUpdateAndRejectsIncompatibleBundle() throws Exception {
    // The class exists, so the jar passes verification, but it is not an activator.
    Path broken =
        BundleJar.withHeaders(
            jars.resolve("broken.jar"),
            Map.of("Bundle-Version", "9.0.3", "Bundle-Activator", "io.stillpoint.sqlite.Settings"));
    Path unresolvable =
        BundleJar.withHeaders(
            jars.resolve("lacking.jar"),
            Map.of(
                "Bundle-Version", "9.0.4", "Import-Package", "com.example.util;version=\"1.2\""));
    Path older =
        BundleJar.withHeaders(
            jars.resolve("older.jar"),
            Map.of(
                "Bundle-Version",
                "9.0.5",
                "Import-Package",
                "io.stillpoint.api.bytes;version=\"[0.1,1)\","
                    + "io.stillpoint.api.storage;version=\"[0.1,0.2)\""));
    BundleControl sqlite = new BundleControl(server, SQLITE);
    String before = sqlite.version();
    underLoad(
        "broken",
        client -> {
          String rollback = rejectionOf(broken);
          assertTrue(
              rollback.startsWith(SQLITE + " 9.0.3 was rejected. The new bundle failed to start"),
              rollback);
          assertTrue(
              rollback.contains("io.stillpoint.sqlite.Settings")
                  && rollback.endsWith(before + " is serving again."),
              rollback);
          String failed = rejectionOf(BundleJar.withFailingInstances(jars.resolve("failing.jar")));
          assertTrue(failed.matches(".*'local' did not .*concurrency.* serving again."), failed);
          assertEquals(
              SQLITE
                  + " 9.0.4 cannot run in this server. It needs the package com.example.util in "
                  + "version 1.2, which no bundle of this server exports; embed the package in the "
                  + "jar, or first install a bundle that exports it. Nothing was changed.",
              rejectionOf(unresolvable));
          assertEquals(
              SQLITE
                  + " 9.0.5 cannot run in this server. It was built for storage contract 0.1, but "
                  + "this server implements 1.2; install a bundle built for 1.2. Nothing was "
                  + "changed.",
              rejectionOf(older));
          String notAJar = rejectionOf(Files.writeString(jars.resolve("no.jar"), "no jar"));
          assertTrue(notAJar.contains("no.jar cannot be read as a jar"), notAJar);
        });
    assertEquals(before, sqlite.version());
    assertEquals(List.of(), clientErrors(), "[client errors]");
    Dump dump = SdkTable.dump(sdk, table);
    new HistoryChecker().check(history.entries(), List.of(dump)).assertAccepted();
  }

  /** A rollback begins no probation, and neither does catching up with other servers. */
  @Test
  @Tag("slow")
  void warnsOfCheckThatFailsLateOutsideProbation() throws Exception {
    Path slow =
        BundleJar.shipped(
            "sqlite", jars.resolve("slow.jar"), "9.0.1", 0, DefectiveComponent.KEEPS_TABLES_SLOWLY);
    update(slow);
    update(BundleJar.withVersion(jars.resolve("good.jar"), "9.0.2"));
    new PluginControl(server).rollBack("sqlite");

    BundleJar.endHangs(slow);

    ServiceHandle plugins = ServiceHandle.of(server.context(), "io.stillpoint.plugins.Plugins");
    Workloads.await(
        "health warns",
        () ->
            plugins.call("warnings").toString().contains("'local' failed its compatibility check"));
  }

  @Test
  @Tag("slow")
  void warnsOfCheckThatTimesOutAfterRequestsHaveResumed() throws Exception {
    Path slow =
        BundleJar.shipped(
            "sqlite", jars.resolve("slow.jar"), "9.0.1", 0, DefectiveComponent.DELETES_TIME_OUT);
    update(slow);

    BundleJar.endHangs(slow);

    ServiceHandle plugins = ServiceHandle.of(server.context(), "io.stillpoint.plugins.Plugins");
    Workloads.await(
        "health warns", () -> plugins.call("warnings").toString().contains("instance:test local"));
  }

  @Test
  void rejectsEachMutantAndThenAcceptsGoodVersion() throws Exception {
    for (String defect :
        List.of(
            DefectiveComponent.WRONG_ORDER,
            DefectiveComponent.WRONG_BOUNDS,
            DefectiveComponent.IGNORES_CONDITIONS,
            DefectiveComponent.NOT_ATOMIC,
            DefectiveComponent.IGNORES_DELETES,
            DefectiveComponent.RECODES_SORT_KEYS)) {
      Path jar = BundleJar.shipped("sqlite", jars.resolve(defect + ".jar"), "9.0.1", 0, defect);
      String rejection = rejectionOf(jar);
      assertTrue(
          rejection.contains("'local' failed its compatibility check")
              && rejection.contains("is serving again"),
          defect + ": " + rejection);
    }
    assertEquals("", update(BundleJar.withVersion(jars.resolve("good.jar"), "9.0.1")).call("note"));
    assertEquals(List.of(table.name()), sdk.listTables().tableNames());
  }
}
