package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.DefectiveComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Updates the home's own bundle on the first of two servers. Clients of both compete for one item
 * throughout, and half of their conditions fail.
 */
@Tag("RT-6")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProbationIT {
  private static final String PLUGINS = "backend:list --plugins";
  private static final ExecutorService CLIENTS = Executors.newCachedThreadPool();

  @TempDir static Path folder;
  private static TestDeployment deployment;
  private static ServerProcess canary;

  @BeforeAll
  static void startServersAndClients() throws Exception {
    deployment = new TestDeployment(folder);
    canary = deployment.join();
    deployment.join();
    CountingLoad.createTable(canary);
    // No version of these tests may get as far as the second server.
    canary.command("setting:set rollout.canaryMillis=600000");
    deployment.servers.forEach(server -> CLIENTS.execute(() -> compete(server)));
  }

  @AfterAll
  static void stop() {
    CLIENTS.shutdownNow();
    deployment.close();
  }

  @Test
  @Order(1)
  void rollsBackVersionWithErrors() throws Exception {
    assertRolledBack(DefectiveComponent.FAILS_SOME_USER_CALLS, "had errors");
  }

  @Test
  @Order(1)
  @Tag("slow")
  void rollsBackVersionThatFeignsAnOutage() throws Exception {
    assertRolledBack(DefectiveComponent.FEIGNS_OUTAGES, "timed out or was unavailable");
  }

  @ParameterizedTest
  @Order(1)
  @ValueSource(
      strings = {DefectiveComponent.DAMAGES_LARGE_VALUES, DefectiveComponent.ENDS_LONG_SNAPSHOTS})
  void refusesVersionThatFailsOnlyAtLargeSizes(String defect) throws Exception {
    String result = deployment.local(0, "backend:update " + jar("9.0.0." + defect, 0, defect));
    assertTrue(result.startsWith("1\n") && result.contains("in the test of"), result);
    canary.awaitOutput(PLUGINS, "postgres +\\S+ +distribution");
  }

  @Test
  @Order(1)
  void rollsBackVersionForOneIncompleteSnapshot() throws Exception {
    // Only an item that stays unchanged during the export proves that the snapshot lacks it.
    try (DynamoDbClient sdk = Workloads.connect(canary)) {
      sdk.putItem(
          r -> r.tableName(CountingLoad.TABLE).item(Map.of("id", AttributeValue.fromS("quiet"))));
    }
    Path jar = jar("9.0.1", 0, DefectiveComponent.EMPTIES_USER_SNAPSHOTS);
    Future<String> update = CLIENTS.submit(() -> deployment.local(0, "backend:update " + jar));
    canary.awaitOutput(PLUGINS, "9.0.1 is on probation, and has served [1-9]");
    String export =
        deployment.local(
            0, "snapshot:export " + CountingLoad.TABLE + " " + folder.resolve("export"));
    assertTrue(export.contains("ended before it had returned every item"), export);
    String result = update.get(1, TimeUnit.MINUTES);
    assertTrue(result.contains("'pg' gave wrong answers in snapshot: 1 of 1 calls"), result);
    canary.awaitOutput(PLUGINS, "postgres +\\S+ +distribution");
  }

  @Test
  @Order(2)
  @Tag("slow")
  void haltsRolloutOfSlowVersionForADecision() throws Exception {
    canary.command("setting:set rollout.canaryMillis=12000");
    try {
      assertHalts(jar("9.0.2", 0, DefectiveComponent.SLOW));
      canary.command("backend:rollback postgres");
      canary.awaitOutput(PLUGINS, "postgres +\\S+ +distribution");

      Path accepted = jar("9.0.3", 0, DefectiveComponent.SLOW);
      assertHalts(accepted);
      canary.command("backend:update " + accepted);
      assertEquals(2, BundleJar.startedBy(accepted).size(), "servers that ran the version");
      canary.command("backend:rollback postgres");
    } finally {
      canary.command("setting:set rollout.canaryMillis=600000");
    }
  }

  private static void assertHalts(Path jar) throws Exception {
    // The old version needs calls of its own to be compared with.
    try (DynamoDbClient sdk = Workloads.connect(canary)) {
      for (int i = 0; i < 20; i++) {
        increment(sdk, "attribute_not_exists(absent)");
      }
    }
    String result = deployment.local(0, "backend:update " + jar);
    assertTrue(result.startsWith("1\n") && contains(result, "'pg' is slow in \\w+: "), result);
    assertTrue(result.contains("halted for your decision"), result);
    canary.awaitOutput("health:check", "If the update is the cause");
    assertEquals(1, BundleJar.startedBy(jar).size(), "servers that ran the version");
  }

  @Test
  void keepsVersionThroughFailedConditionsConflictsAndAnOutage() throws Exception {
    canary.command("backend:update --local " + jar("9.1.0", 0, ""));
    canary.awaitOutput(PLUGINS, "9.1.0 is on probation, and has served [1-9]");
    allowConnections(false);
    try {
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '"
              + deployment.home
              + "'");
      canary.awaitOutput(PLUGINS, "The time does not count");
    } finally {
      allowConnections(true);
    }
    canary.awaitOutput(PLUGINS, "9.1.0 is on probation, and has served \\d+ of 600 s. 'pg' failed");
  }

  @Test
  void staysOnProbationAfterRestart() throws Exception {
    canary.command("backend:update --local " + jar("9.2.0", 0, ""));
    canary.stop();
    canary.start();
    canary.awaitOutput(PLUGINS, "9.2.0 is on probation, and has served [1-9]");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @Tag("slow")
  void keepsFailedVersionThatHasRaisedTheSchema() throws Exception {
    canary.command(
        "backend:update --local --upgrade-schema "
            + jar("9.3.0", 1, DefectiveComponent.FAILS_SOME_USER_CALLS));
    canary.awaitOutput("health:check", "9.3.0 has failed its probation");
    canary.stop();
    canary.start();
    canary.awaitOutput(PLUGINS, "9.3.0 has failed its probation.*so it stays");
  }

  private static void assertRolledBack(String defect, String finding) throws Exception {
    Path jar = jar("9.0.0." + defect, 0, defect);
    String reason = "'pg' " + finding + " in \\w+: \\d+ of \\d+ calls";
    String result = deployment.local(0, "backend:update " + jar);
    assertTrue(result.startsWith("1\n") && contains(result, reason), result);
    canary.awaitOutput(PLUGINS, "postgres +\\S+ +distribution");
    assertTrue(contains(deployment.audit(0), "probation.*" + reason));
    assertEquals(1, BundleJar.startedBy(jar).size(), "servers that ran the version");
  }

  private static Path jar(String version, int schemaIncrease, String defect) throws Exception {
    return BundleJar.shipped(
        "postgres", folder.resolve(version + ".jar"), version, schemaIncrease, defect);
  }

  private static void allowConnections(boolean allowed) {
    TestServer.execute(
        "postgres", "ALTER DATABASE " + deployment.home + " ALLOW_CONNECTIONS " + allowed);
  }

  private static void compete(ServerProcess server) {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      while (!CLIENTS.isShutdown() && Wait.pause(Duration.ofMillis(100))) {
        increment(sdk, "attribute_exists(absent)");
        increment(sdk, "attribute_not_exists(absent)");
      }
    }
  }

  private static void increment(DynamoDbClient sdk, String condition) {
    try {
      sdk.updateItem(update ->
          update
              .tableName(CountingLoad.TABLE)
              .key(Map.of("id", AttributeValue.fromS("contested")))
              .conditionExpression(condition)
              .updateExpression("ADD n :one")
              .expressionAttributeValues(Map.of(":one", AttributeValue.fromN("1"))));
    } catch (SdkException expected) {
      // The tests are about what the server makes of these failures.
    }
  }

  private static boolean contains(String text, String regex) {
    return Pattern.compile(regex).matcher(text).find();
  }
}
