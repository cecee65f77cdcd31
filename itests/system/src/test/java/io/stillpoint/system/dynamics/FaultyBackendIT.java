package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Exports;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import io.stillpoint.system.faulty.FaultyBackend;
import io.stillpoint.system.faulty.FaultyJar;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/**
 * Injects each backend fault listed in RT-6 and checks that it is contained and reported. {@link
 * BulkheadsIT} measures the slowdown of other backends; the launcher's tests cover log flooding.
 */
@Tag("RT-6")
class FaultyBackendIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The observed part of the 6 s that a request hangs before the engine aborts it. */
  private static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final String ADMIN = "io.stillpoint.engine.admin.";

  /** One instance per test, so that a quarantine does not affect other tests. */
  private static final List<String> INSTANCES =
      List.of("hanging", "erring", "lying", "snapping", "changing");

  @TempDir private static Path data;
  @TempDir private static Path files;

  private static FelixServer server;
  private static DynamoDbClient sdk;

  @BeforeAll
  static void startServer() {
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=" + data.resolve("data/local.db")),
                "stillpoint.cfg",
                INSTANCES.stream().map(FaultyInstance::placementRule).toList()));
    sdk = SdkClient.connect(server.endpoint(), TIMEOUT, 32);
  }

  @AfterAll
  static void stopServer() {
    System.setProperty(FaultyBackend.RELEASE, "true");
    sdk.close();
    server.close();
    System.clearProperty(FaultyBackend.RELEASE);
  }

  private static String rejection(Consumer<PluginControl> change) {
    return assertThrows(RuntimeException.class, () -> change.accept(plugins())).getMessage();
  }

  private static PluginControl plugins() {
    return new PluginControl(server);
  }

  private static FaultyInstance faulty(String name) {
    return new FaultyInstance(server, sdk, name);
  }

  private static int status(FaultyInstance instance) {
    return assertThrows(DynamoDbException.class, instance::get).statusCode();
  }

  /** Returns the instance's quarantine summary. */
  private static ServiceHandle quarantineSummary(String instance) {
    ServiceHandle quarantine = ServiceHandle.of(server.context(), ADMIN + "Quarantine");
    return ((List<?>) quarantine.call("list"))
        .stream()
            .map(row -> new ServiceHandle(row, ADMIN + "QuarantineSummary"))
            .filter(row -> row.call("instance").equals(instance))
            .findFirst()
            .orElseThrow();
  }

  private static boolean isQuarantined(String instance) {
    try {
      return ((Duration) quarantineSummary(instance).call("remaining")).toMillis() > 0;
    } catch (NoSuchElementException e) {
      return false;
    }
  }

  private static void assertQuarantined(FaultyInstance instance, String cause) {
    DynamoDbException rejection = assertThrows(DynamoDbException.class, instance::get);
    assertEquals(503, rejection.statusCode());
    assertTrue(
        rejection.getMessage().contains("'" + instance.name() + "' is in quarantine.")
            && !rejection.getMessage().contains(cause),
        rejection::getMessage);
    String recorded = (String) quarantineSummary(instance.name()).call("cause");
    assertTrue(recorded.contains(cause), recorded);
    assertTrue(((Duration) quarantineSummary(instance.name()).call("remaining")).toMillis() > 0);
  }

  private static void lift(FaultyInstance instance) {
    instance.inject("");
    ServiceHandle.of(server.context(), ADMIN + "Quarantine").call("lift", instance.name());
    instance.get();
  }

  @Test
  void servesHealthyBackendWhileOthersHang() throws Exception {
    faulty("blocking").install(files, "blocks in deactivation");
    FaultyInstance hanging = faulty("hanging").installWithTable(files);
    ExecutorService clients = Executors.newFixedThreadPool(8);
    try (TableWorkload healthy = TableWorkload.start(server, "ours", 4)) {
      hanging.inject("hang");
      Future<String> stopped = clients.submit(() -> rejection(plugins -> plugins.stop("blocking")));
      List<Future<Long>> calls = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        calls.add(
            clients.submit(() -> {
              assertEquals(503, status(hanging));
              return System.nanoTime();
            }));
      }
      long ended = calls.get(0).get(60, TimeUnit.SECONDS);
      for (Future<Long> one : calls) {
        ended = Math.min(ended, one.get(60, TimeUnit.SECONDS));
      }
      Waits.until("the instance is quarantined", () -> isQuarantined("hanging"));
      assertQuarantined(hanging, "had not returned from read 5 s after its deadline");
      int completed = healthy.within(ended - HUNG_NANOS, ended).size();
      assertTrue(
          completed >= 10,
          completed + " requests to the healthy backend completed during the hang");
      lift(hanging);
      String blocked = stopped.get(60, TimeUnit.SECONDS);
      assertEquals(
          "com.example.blocking 1.0.0 hangs while stopping. Restart the server to release its resources.",
          blocked);
      assertEquals(
          "This server's next start removes com.example.blocking.",
          plugins().uninstallHere("blocking").call("headline"));
      healthy.awaitAcknowledged();
      healthy.stop();
      healthy.assertNoErrors();
    } finally {
      clients.shutdownNow();
    }
  }

  private static void awaitThreadIn(String type, String method) {
    Waits.until(
        "a thread is in " + method + " of " + type,
        () ->
            Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame ->
                    frame.getClassName().equals(type) && frame.getMethodName().equals(method)));
  }

  /** Pressing Ctrl-C or closing the shell interrupts the command's thread. */
  @Test
  @Tag("RT-3")
  void completesUpdateAfterShellIsInterrupted() throws Exception {
    FaultyInstance changing = faulty("changing").installWithTable(files);
    Path next = FaultyJar.write(files.resolve("next.jar"), "changing", "is another jar");
    changing.inject("hang");
    CompletableFuture<Void> call = CompletableFuture.runAsync(changing::get);
    awaitThreadIn("io.stillpoint.system.faulty.Faults", "call");
    changing.inject("hang no further calls");
    FutureTask<ServiceHandle> command = new FutureTask<>(() -> plugins().update(next));
    Thread shell = new Thread(command, "shell");
    shell.start();
    awaitThreadIn("io.stillpoint.plugins.lifecycle.BundleLifecycle$SuspendedBundle", "drain");
    shell.interrupt();
    changing.inject("");
    call.get(20, TimeUnit.SECONDS);
    ServiceHandle change = command.get(20, TimeUnit.SECONDS);
    assertEquals(List.of("changing"), change.call("serving"));
    assertNotEquals(0, change.call("callsInFlight"), "calls in flight when the update started");
    assertEquals(0, change.call("callsAborted"), "calls that the drain did not wait for");
    // This proves that the new bundle is serving: it claims durability but has lost the table.
    String error = assertThrows(DynamoDbException.class, changing::get).getMessage();
    assertTrue(error.contains("needs recovery"), error);
  }

  @Test
  void quarantinesBackendAfterRepeatedErrors() throws Exception {
    FaultyInstance failing = faulty("erring").installWithTable(files);
    failing.inject("throw an Error");
    assertEquals(500, status(failing));
    for (int i = 1; i < 5; i++) {
      int status = status(failing);
      // The server's background reads fail too, and count toward the five.
      boolean tripped = (int) quarantineSummary("erring").call("failures") >= 5;
      assertTrue(status == 500 || (status == 503 && tripped), "status " + status);
    }
    assertQuarantined(failing, "threw java.lang.StackOverflowError: injected fault in read");
    lift(failing);
  }

  @Test
  void rejectsResponseForWrongKey() throws Exception {
    FaultyInstance wrongKey = faulty("lying").installWithTable(files);
    wrongKey.inject("return wrong key");
    assertEquals(500, status(wrongKey));
    assertEquals("returned a key that was not requested", quarantineSummary("lying").call("cause"));
    lift(wrongKey);
  }

  private static String export(String file) {
    try {
      Exports.export(
          ServiceHandle.of(server.context(), ADMIN + "Snapshots"),
          "snapping",
          files.resolve(file),
          0,
          sofar -> true);
      return "";
    } catch (RuntimeException e) {
      assertFalse(Files.exists(files.resolve(file)), "a partial export was left behind");
      return e.getMessage();
    }
  }

  @Test
  void reportsUnorderedFailingAndLeakedSnapshots() throws Exception {
    FaultyInstance source = faulty("snapping").installWithTable(files);
    assertEquals("", export("whole"));
    for (Map.Entry<String, String> fault :
        Map.of(
                "send out of order", "returned items out of order from a key-ordered snapshot",
                "throw in next",
                    "threw java.lang.IndexOutOfBoundsException: injected fault in next")
            .entrySet()) {
      source.inject(fault.getKey());
      String ended = export(fault.getKey());
      assertTrue(ended.startsWith("Table snapping was not exported: "), ended);
      assertEquals(fault.getValue(), quarantineSummary("snapping").call("cause"));
    }
    lift(source);
    source.inject("leak snapshots");
    export("leaked");
    export("leaked-again");
    assertEquals(
        "leaked the permits of closed snapshots", quarantineSummary("snapping").call("cause"));
    source.inject("unregister");
    DynamoDbException unavailable = assertThrows(DynamoDbException.class, source::get);
    assertEquals(503, unavailable.statusCode());
    assertTrue(export("gone").contains("No backend instance 'snapping' is running"));
  }

  @Test
  @Tag("slow")
  void reportsBundleThatFailsToStartOrStop() throws Exception {
    String thrown =
        assertThrows(
                RuntimeException.class,
                () -> faulty("throwing").install(files, "throws in activation"))
            .getMessage();
    assertEquals(
        FaultyJar.NAME
            + "throwing 1.0.0 failed to start: injected fault It was uninstalled. Nothing was"
            + " changed.",
        thrown);
    assertTrue(
        Stream.of(server.context().getBundles())
            .noneMatch(bundle -> (FaultyJar.NAME + "throwing").equals(bundle.getSymbolicName())));
    String old = (String) faulty("old").install(files, "wrong contract").call("note");
    assertTrue(
        old.contains("was built for storage contract 0.7, but this server implements 1.2"),
        () -> old);
    faulty("parting").install(files, "throws in deactivation");
    Path better = FaultyJar.write(files.resolve("better.jar"), "parting", "");
    assertEquals(List.of("parting"), plugins().update(better).call("serving"));
    faulty("staying").install(files, "leaks a thread");
    assertEquals(
        "The old bundle has left the thread 'faulty-thread' running: its classes stay "
            + "in memory until the thread exits. The tables on staying return 503 until it is"
            + " reinstalled.",
        plugins().uninstall("staying").call("note"));
  }
}
