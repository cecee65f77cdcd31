package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.DefectiveComponent;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second server meets a bad version of the home's bundle, without having had a turn at it. */
@Tag("OPS-19")
class LateServerIT {
  private static final String UPGRADE = "backend:update --upgrade-schema ";
  private static final String UNPIN = "backend:update postgres --unpin";

  @TempDir Path folder;
  private TestDeployment deployment;
  private ServerProcess first;

  @BeforeEach
  void start() throws Exception {
    deployment = new TestDeployment(folder);
    first = deployment.join();
    first.command("setting:set rollout.canaryMillis=0");
  }

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  @Tag("slow")
  void doesNotInstallAnUpgradeThatFailedAfterItsRollout() throws Exception {
    Path bad = jar("9.0.0", 1, DefectiveComponent.FAILS_SOME_USER_CALLS);
    AppendingLoad.createTable(first, "items");
    first.command(UPGRADE + bad);
    AppendingLoad load = new AppendingLoad(first, "items");
    try (load) {
      first.awaitOutput("job:list", "halted");
      first.awaitOutput("health:check", "shared instances +OK");
      ServerProcess second = deployment.join();
      first.awaitOutput("health:check", "shared instances +FAILED");
      first.command(UPGRADE + jar("9.0.1", 1, ""));
      second.awaitOutput("backend:list", "SERVING.*postgres 9.0.1");
      first.awaitOutput("health:check", "shared instances +OK");
      load.awaitService();
    }
    assertEquals(Set.of(first.pid()), BundleJar.startedBy(bad));
  }

  @Test
  @Tag("slow")
  void returnsFromBeingLockedOutByTheRaisedSchema() throws Exception {
    ServerProcess second = deployment.join();
    Path bad = jar("9.0.0", 1, DefectiveComponent.THROWS);
    Path fixed = BundleJar.forNextPostgresSchema(jar("9.0.1", 1, ""));
    assertOutput(first.shell(UPGRADE + bad), "planted defect");
    AppendingLoad.createTable(second, "before");
    TestServer.execute(
        deployment.home,
        "INSERT INTO stillpoint.migrations SELECT max(version) + 1, now() FROM stillpoint.migrations");
    // The old version notices the schema when it reconnects.
    TestServer.execute(
        "postgres",
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '%s'"
            .formatted(deployment.home));
    second.awaitOutput("backend:list", "format");

    first.command(UPGRADE + "--local " + fixed);
    assertOutput(first.shell(UNPIN), "has failed on this server");
    second.command(UPGRADE + "--local " + fixed);
    second.command(UPGRADE + fixed);
    for (ServerProcess server : deployment.servers) {
      server.awaitOutput(UNPIN, "^0\n");
      server.awaitOutput("backend:list", "SERVING.*postgres 9.0.1");
      server.awaitOutput("health:check", "runs what is declared");
    }
    assertEquals(Set.of(first.pid()), BundleJar.startedBy(bad));
  }

  @Test
  void keepsItsVersionIfTheDeclaredOneFailsTheCheck() throws Exception {
    try (ServerProcess second = catchUp(DefectiveComponent.RECODES_SORT_KEYS, "  endpoint  ")) {
      second.awaitOutput("health:check", "Cannot apply.*compatibility check");
      first.command("backend:rollback postgres");
      second.awaitOutput("health:check", "runs what is declared");
    }
  }

  @Test
  @Tag("slow")
  void rollsBackLocallyIfTheDeclaredVersionHangs() throws Exception {
    try (ServerProcess second = catchUp(DefectiveComponent.HANGS_STARTING, "Still starting")) {
      second.awaitOutput("health:check", "A restart would load the same version");
      assertOutput(second.shell("backend:rollback postgres --local"), "next start loads");
    }
    deployment.servers.get(1).start();
    deployment.servers.get(1).awaitServing("pg");
  }

  /** A pinned server that is alone declares a version without running it. */
  private ServerProcess catchUp(String defect, String awaited) throws Exception {
    deployment.join().stop();
    first.command("backend:rollback postgres --shipped --local");
    first.command("backend:update " + jar("9.0.0", 0, defect));
    return ServerProcess.startUntil(deployment.data(1), awaited, "--host=127.0.0.1");
  }

  private Path jar(String version, int schemaIncrease, String defect) throws Exception {
    return BundleJar.shipped(
        "postgres", folder.resolve(version + ".jar"), version, schemaIncrease, defect);
  }

  private static void assertOutput(String output, String text) {
    assertTrue(output.contains(text), output);
  }
}
