package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.DefectiveComponent;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes server processes out of the states in which a bundle leaves them when it hangs. */
@Tag("RT-6")
class StuckBundleIT {
  @TempDir Path folder;
  private TestDeployment deployment;
  private ServerProcess first;

  @BeforeEach
  void start() throws Exception {
    deployment = new TestDeployment(folder);
    first = deployment.join();
  }

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  void pinsRemotelyWhileHomeHangsAtServerStart() throws Exception {
    String token = deployment.newOperator("ada --role administrator --install-code");
    String bad = homeJar("9.0.0", DefectiveComponent.ACTIVATOR_HANGS_STARTING);
    first.kill();
    try (ServerProcess hanging =
        ServerProcess.startUntil(first.data(), "no backend has registered", "--pin=" + bad)) {
      hanging.awaitOutput("health:check", "threads +WARNING .*9.0.0 is still starting");
      assertOutput(
          deployment.remote(0, token, "backend:update --local " + homeJar("9.0.1", "")),
          "^1\n(?s).*next start loads io.stillpoint.postgres 9.0.1.*9.0.0 hangs while starting");
      hanging.awaitOutput("health:check", "threads +FAILED .*to load 9.0.1");
    }
    first.start();
    first.awaitOutput("backend:list", "SERVING.*postgres 9.0.1");
  }

  @Test
  @Tag("slow")
  void pinsDuringRolloutThatHasRaisedSchemaAndBrokenHome() throws Exception {
    String token = deployment.newOperator("ada --role administrator --install-code");
    joinSecondWithVendorTable();
    assertOutput(
        deployment.local(
            0, "backend:update --upgrade-schema " + homeJar("9.0.0", DefectiveComponent.THROWS)),
        "^1\n");
    awaitReadiness(first, 503);
    assertOutput(
        deployment.remote(0, token, "backend:update --local " + homeJar("9.0.1", "")), "^0\n");
    awaitReadiness(first, 200);
    restart(first);
    first.awaitOutput("backend:list", "SERVING.*postgres 9.0.1");
  }

  @Test
  @Tag("slow")
  void endsOnSignalAndRestoresOldVersionAfterStuckStart() throws Exception {
    ServerProcess second = joinSecondWithVendorTable();
    assertOutput(
        update("1.1.0", DefectiveComponent.HANGS_STARTING),
        "1.1.0 hangs while starting.*return to 1.0.0");
    awaitReadiness(first, 503);
    awaitReadiness(second, 200);
    first.command("backend:stop mongodb; backend:start mongodb");
    first.stop();
    first.start();
    awaitVersion("1.0.0");
    awaitReadiness(first, 200);
  }

  @Test
  @Tag("slow")
  void rollsBackWithOneRestartOfEachServerInTurn() throws Exception {
    ServerProcess second = joinSecondWithVendorTable();
    assertOutput(update("1.1.0", DefectiveComponent.HANGS_STOPPING), "^0\n");
    assertOutput(deployment.local(0, "backend:rollback acme"), "1.1.0 hangs while stopping");
    first.awaitOutput("health:check", "threads +FAILED .*to load 1.0.0");
    assertEquals(Set.of("none", "1.1.0"), deployment.versions());
    restart(first);
    awaitReadiness(second, 503);
    assertEquals(Set.of("1.0.0", "none"), deployment.versions());
    second.awaitOutput("health:check", "threads +FAILED .*to load 1.0.0");
    restart(second);
    awaitVersion("1.0.0");
  }

  @Test
  @Tag("slow")
  void continuesDeferredUpdateAfterRestart() throws Exception {
    ServerProcess second = joinSecondWithVendorTable();
    assertOutput(update("1.1.0", DefectiveComponent.HANGS_STOPPING), "^0\n");
    assertOutput(update("1.2.0", ""), "1.1.0 hangs while stopping");
    restart(first);
    awaitReadiness(second, 503);
    second.awaitOutput("health:check", "threads +FAILED .*to load 1.2.0");
    assertEquals(Set.of("1.2.0", "none"), deployment.versions());
  }

  @Test
  @Tag("slow")
  void rejectsDeferredVersionThatFailsAtNextStart() throws Exception {
    joinSecondWithVendorTable();
    assertOutput(update("1.1.0", DefectiveComponent.HANGS_STOPPING), "^0\n");
    first.command("setting:unset rollout.canaryMillis");
    assertOutput(
        update("1.2.0", DefectiveComponent.RECODES_SORT_KEYS), "1.1.0 hangs while stopping");
    restart(first);
    awaitVersion("1.1.0");
    assertEquals(Set.of(first.pid()), BundleJar.startedBy(folder.resolve("acme-1.2.0.jar")));
  }

  private ServerProcess joinSecondWithVendorTable() throws Exception {
    assertOutput(
        deployment.local(0, "backend:install " + deployment.release("1.0.0", 1, "")), "^0\n");
    first.command(
        "instance:add main --backend acme user=postgres database=%s %s; setting:set default=main rollout.canaryMillis=0"
            .formatted(deployment.vendorDatabase, deployment.vendorAccess()));
    CountingLoad.createTable(first);
    ServerProcess second = deployment.join();
    first.awaitOutput("server:list", "(?s) OK .* OK ");
    return second;
  }

  private String update(String version, String defect) throws Exception {
    return deployment.local(0, "backend:update " + deployment.release(version, 1, defect));
  }

  /** Writes a version of the home's bundle with a higher schema than the shipped one. */
  private String homeJar(String version, String defect) throws Exception {
    return BundleJar.shipped("postgres", folder.resolve(version + ".jar"), version, 1, defect)
        .toString();
  }

  private static void restart(ServerProcess server) throws Exception {
    server.kill();
    server.start();
  }

  private void awaitVersion(String version) throws Exception {
    Workloads.await("all serve " + version, () -> deployment.versions().equals(Set.of(version)));
  }

  private static void awaitReadiness(ServerProcess server, int status) throws Exception {
    Workloads.await(
        "readiness is " + status,
        () ->
            ((HttpURLConnection) server.endpoint().toURL().openConnection()).getResponseCode()
                == status);
  }

  private static void assertOutput(String output, String regex) {
    assertTrue(Pattern.compile(regex).matcher(output).find(), output);
  }
}
