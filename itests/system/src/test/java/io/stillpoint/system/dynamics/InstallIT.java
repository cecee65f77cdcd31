package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleListener;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Installs, uninstalls and reinstalls a third-party backend under load. A SQLite table must be
 * unaffected.
 */
@Tag("RT-2")
@Tag("RT-4")
class InstallIT {
  private static final String VENDOR = "com.example.tables";

  private static final String IDLE_TABLE = "their-still";
  private static final int CONNECTIONS = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** More than one snapshot page, so that an open snapshot still has items to fetch. */
  private static final int ITEMS = 3_000;

  @TempDir private Path data;
  @TempDir private Path jars;

  private final Set<String> otherBundleEvents = new ConcurrentSkipListSet<>();
  private FelixServer server;
  private Path jar;

  @BeforeEach
  void startServer() throws Exception {
    jar = BundleJar.asVendor(jars.resolve("tables-1.0.jar"), VENDOR);
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=" + data.resolve("data/local.db")),
                VENDOR + "-second.cfg",
                List.of("instance=second", "path=" + data.resolve("data/second.db")),
                "stillpoint.cfg",
                List.of("place.their*=second")));
    BundleListener others =
        event -> {
          if (!VENDOR.equals(event.getBundle().getSymbolicName())) {
            otherBundleEvents.add(event.getBundle().getSymbolicName() + " " + event.getType());
          }
        };
    server.context().addBundleListener(others);
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  private PluginControl plugins() {
    return new PluginControl(server);
  }

  private static String rejectionOf(Runnable change) {
    return assertThrows(RuntimeException.class, change::run).getMessage();
  }

  private void install() {
    Duration limit = installTimeLimit();
    long began = System.nanoTime();
    ServiceHandle installed = plugins().install(jar);
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    assertEquals(List.of("second"), installed.call("serving"), () -> "" + installed.call("note"));
    assertTrue(
        took.compareTo(limit) <= 0 || !Boolean.getBoolean("stillpoint.speed"),
        () -> "installed and serving after " + took + "; at most " + limit);
  }

  /** Returns the one-second limit of RT-2, scaled by the machine's load average. */
  private static Duration installTimeLimit() {
    OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
    double others = machine.getSystemLoadAverage() / machine.getAvailableProcessors();
    return Duration.ofMillis(Math.round(1_000 * (1 + Math.max(0, others))));
  }

  @Test
  @Tag("speed")
  @Tag("slow")
  void reinstallsBackendUnderLoad() throws Exception {
    install();
    Path other =
        BundleJar.withHeaders(jars.resolve("other.jar"), Map.of("Bundle-SymbolicName", VENDOR));
    assertEquals(
        "A bundle "
            + VENDOR
            + " is already installed; use backend:update to replace it. Nothing was changed.",
        rejectionOf(() -> plugins().install(other)));
    try (DynamoDbClient sdk = SdkClient.connect(server.endpoint(), TIMEOUT, 1)) {
      Workloads.preload(sdk, SdkTable.create(sdk, IDLE_TABLE, TIMEOUT), new History("fill"), ITEMS);
    }
    try (TableWorkload localTable = TableWorkload.start(server, "ours", CONNECTIONS);
        TableWorkload vendorTable = TableWorkload.start(server, "theirs", CONNECTIONS)) {
      vendorTable.awaitAcknowledged();
      uninstallAndCheckLoaders(vendorTable);
      install();
      vendorTable.awaitAcknowledged();
      localTable.awaitAcknowledged();
      vendorTable.stop();
      localTable.stop();
      localTable.assertNoErrors();
      assertEquals(
          List.of(),
          vendorTable.entries().stream()
              .filter(entry -> entry.outcome() instanceof Outcome.Unknown)
              .limit(5)
              .toList(),
          "[definite outcomes]");
      vendorTable.checkHistory();
      localTable.checkHistory();
    }
    assertEquals(Set.of(), otherBundleEvents, "events of other bundles");
  }

  private void uninstallAndCheckLoaders(TableWorkload vendorTable) throws Exception {
    BundleControl bundle = new BundleControl(server, VENDOR);
    bundle.trackLoader();
    uninstall(vendorTable);
    bundle.assertOldLoadersCollected();
  }

  /**
   * Uninstalls the bundle. This is a separate method so that the snapshots become unreachable on
   * return.
   */
  private void uninstall(TableWorkload vendorTable) throws Exception {
    HeldSnapshots held =
        HeldSnapshots.open(
            server.context(), "second", IDLE_TABLE, Files.createDirectory(jars.resolve("x")));

    ServiceHandle change = plugins().uninstall("vendor");
    long from = System.nanoTime();
    assertEquals(0, change.call("callsAborted"), "calls that the drain did not wait for");
    assertEquals("The tables on second return 503 until it is reinstalled.", change.call("note"));

    vendorTable.awaitCompleted();
    assert503sNameInstance(vendorTable, from, System.nanoTime());
    try (DynamoDbClient sdk = SdkClient.connect(server.endpoint(), TIMEOUT, 1)) {
      assertEquals(List.of("ours", IDLE_TABLE, "theirs"), sdk.listTables().tableNames());
    }
    held.assertExportFailed();
    held.assertDirectSnapshotExpired();
  }

  /** Asserts that every operation within the interval received a 503 that names the instance. */
  private static void assert503sNameInstance(TableWorkload table, long from, long to) {
    List<Entry> within = table.within(from, to);
    assertTrue(within.size() > 50, within.size() + " operations while the backend was uninstalled");
    assertEquals(
        List.of(),
        within.stream()
            .filter(entry ->
                !(entry.outcome() instanceof Outcome.NotApplied not)
                    || !not.why().startsWith("503")
                    || !not.why().contains("'second'"))
            .limit(5)
            .toList(),
        "[503s that name the instance]");
  }

  @Test
  void rejectsUninstallOfHomeOrUnknownBackend() {
    assertEquals(
        "'local' is the home instance, and the server cannot start without its backend. Run home:move first. Nothing was changed.",
        rejectionOf(() -> plugins().uninstall("sqlite")));
    assertEquals(
        "No backend 'missing' is installed. Nothing was changed.",
        rejectionOf(() -> plugins().uninstall("missing")));
  }
}
