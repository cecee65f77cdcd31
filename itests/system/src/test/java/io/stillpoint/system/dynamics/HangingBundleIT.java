package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.AdminClient;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes versions of an embedded home's bundle hang. Each test waits for a real time limit. */
@Tag("RT-6")
class HangingBundleIT {
  @TempDir Path data;
  @TempDir Path folder;
  private final List<Path> jars = new ArrayList<>();
  private FelixServer server;
  private AdminClient admin;

  @BeforeEach
  void start() {
    server = FelixServer.start(data, "path=" + data.resolve("data/local.db"));
    admin = new AdminClient(server);
  }

  @AfterEach
  void stop() throws IOException {
    for (Path jar : jars) {
      BundleJar.endHangs(jar);
    }
    server.close();
  }

  @Test
  void returnsToOldVersionIfStartCanBeInterrupted() throws IOException {
    assertFails("is serving again", "backend:update", jar(DefectiveComponent.SLEEPS_STARTING));
    awaitProbes(200, 200);
  }

  @Test
  @Tag("slow")
  void returnsToOldVersionIfOpeningCanBeInterrupted() throws IOException {
    assertFails("is serving again", "backend:update", jar(DefectiveComponent.SLEEPS_OPENING));
    awaitProbes(200, 200);
  }

  @Test
  @Tag("slow")
  void keepsVersionWhoseCheckOutlastsTheStartLimit() throws IOException {
    admin.shell("setting:set", "rollout.startMillis=16000");
    admin.shell("backend:update", jar(DefectiveComponent.JOINS_LATE));
    assertTrue(admin.shell("backend:list", "--plugins").contains("9.0.0"));
    awaitProbes(200, 200);
  }

  @Test
  @Tag("slow")
  void doesNotOpenDatabaseThatAThreadMayHold() throws IOException {
    assertFails(
        "may have its database open", "backend:update", jar(DefectiveComponent.HANGS_OPENING));
    awaitProbes(503, 503);
  }

  @Test
  void doesNotOpenDatabaseAfterInterruptedStop() throws IOException {
    admin.shell("backend:update", jar(DefectiveComponent.SLEEPS_STOPPING));
    admin.shell("setting:set", "rollout.stopMillis=2000");
    assertFails("Restart this server", "backend:rollback", "sqlite");
    awaitProbes(503, 503);
  }

  @Test
  @Tag("slow")
  void staysLiveIfRestartWouldLoadSameVersion() throws IOException {
    admin.shell("backend:update", jar(DefectiveComponent.ACTIVATOR_HANGS_STOPPING));
    admin.shell("setting:set", "rollout.stopMillis=100");
    assertFails("9.0.0 hangs while stopping", "backend:stop", "sqlite", "--yes");
    Waits.until("health warns", () -> admin.get("/health/live").body().contains("WARNING"));
    awaitProbes(200, 503);
  }

  @Test
  @Tag("slow")
  void returnsToOldVersionOnceStuckFileLetsGo() throws IOException {
    Path jar = Path.of(jar(DefectiveComponent.ACTIVATOR_HANGS_STARTING));
    Files.copy(jar, data.resolve("deploy/sqlite.jar"));
    awaitProbes(503, 503);
    BundleJar.endHangs(jar);
    awaitProbes(200, 200);
    assertEquals(
        1,
        admin
            .shell("backend:list", "--plugins")
            .lines()
            .filter(row -> row.matches(".*sqlite +0\\.\\S+ +pin.*"))
            .count());
  }

  /** Config Admin constructs the new instance on the thread that delivers all changes. */
  @Test
  @Tag("slow")
  @Tag("OPS-5")
  void refusesSettingsWhileNewInstanceHangs() throws IOException {
    Path jar = Path.of(jar(DefectiveComponent.HANGS_STARTING));
    BundleJar.endHangs(jar);
    admin.shell("setting:set", "rollout.startMillis=120000");
    admin.shell("backend:update", jar.toString());
    admin.shell("setting:set", "rollout.startMillis=2000", "rollout.stopMillis=2000");
    Files.delete(Path.of(jar + DefectiveComponent.RELEASE_SUFFIX));
    Files.write(
        data.resolve("etc/io.stillpoint.sqlite-more.cfg"), List.of("instance=more", "memory=true"));
    ServiceHandle files =
        ServiceHandle.of(server.context(), "io.stillpoint.plugins.config.ConfigurationReconciler");
    Waits.until("the file is loaded", () -> files.call("inEffect").toString().contains("more"));

    assertFails("Restart this server", "setting:set", "rollout.drainMillis=4000");
    ServiceHandle health = ServiceHandle.healthCheck(server.context(), "configuration");
    assertTrue(health.call("execute").toString().contains("Restart this server"));

    BundleJar.endHangs(jar);
    Waits.until("the warning ends", () -> !health.call("execute").toString().contains("Restart"));
    admin.shell("setting:set", "rollout.drainMillis=4000");
  }

  private String jar(String defect) throws IOException {
    Path jar = BundleJar.shipped("sqlite", folder.resolve(defect + ".jar"), "9.0.0", 0, defect);
    jars.add(jar);
    return jar.toString();
  }

  private void assertFails(String text, String command, String... arguments) {
    String message =
        assertThrows(RuntimeException.class, () -> admin.shell(command, arguments)).getMessage();
    assertTrue(message.contains(text), message);
  }

  private void awaitProbes(int live, int ready) {
    Waits.until(
        "liveness is " + live + " and readiness " + ready,
        () ->
            admin.get("/health/live").statusCode() == live
                && admin.get("/health/ready").statusCode() == ready);
  }
}
