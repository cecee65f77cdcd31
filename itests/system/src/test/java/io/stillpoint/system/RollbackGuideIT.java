package io.stillpoint.system;

import static io.stillpoint.system.TestTable.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Follows docs/operating/database-rollback.md with two running servers: restore, recover, check.
 */
@Tag("OPS-21")
class RollbackGuideIT {
  @TempDir Path folder;

  private final String database = TestServer.createDatabase();
  private final String backup = TestServer.createDatabase();

  @AfterEach
  void dropDatabases() {
    TestServer.dropDatabase(database);
    TestServer.dropDatabase(backup);
  }

  private FelixServer start(String name) {
    Map<String, List<String>> files = new HashMap<>(PostgresServers.homeConfig(database));
    files.put(
        "stillpoint.cfg", List.of("home=pg", "masterKey=file:" + folder.resolve("master.key")));
    files.put("io.stillpoint.backup.cfg", List.of("store=" + folder.resolve("store")));
    return FelixServer.start(folder.resolve(name), "pg", files);
  }

  @Test
  void oneConfirmedPlanSettlesRestoredHome() throws IOException {
    Files.writeString(folder.resolve("master.key"), "0123456789abcdef".repeat(4));
    Files.setPosixFilePermissions(
        folder.resolve("master.key"), PosixFilePermissions.fromString("rw-------"));
    try (FelixServer server = start("a");
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      TestTable.withHashKey(client, "Orders").put(key("kept"));
      new AdminClient(server).shell("setting:set", "group.early=Early*");
    }
    TimelineIT.Backend.POSTGRES.copy(database, backup);

    try (FelixServer a = start("a");
        FelixServer b = start("b");
        DynamoDbClient client = SharedServer.client(b.endpoint())) {
      AdminClient admin = new AdminClient(a);
      TestTable orders = new TestTable(client, "Orders");
      orders.put(key("lost"));
      admin.shell("setting:set", "group.late=Late*");
      admin.shell("backup:create", "Orders");
      TestTable late = TestTable.withHashKey(client, "Late");
      late.put(key("archived"));
      client.updateContinuousBackups(update ->
          update
              .tableName("Late")
              .pointInTimeRecoverySpecification(
                  recovery -> recovery.pointInTimeRecoveryEnabled(true)));
      Waits.until(
          "the store has the table and its archive",
          () ->
              admin.shell("backup:restore", "--all").contains("Late: It has not been lost")
                  && admin.shell("archive:list").matches("(?s).*Late +\\d{4}-.*"));

      TimelineIT.Backend.POSTGRES.copy(backup, database);
      awaitRollbackWarning(a);
      awaitRollbackWarning(b);
      String plan = admin.shell("recover");
      assertTrue(plan.contains("instance/pg: "), plan);
      assertTrue(plan.contains("backup:restore TABLE TABLE --time latest"), plan);
      String outcome =
          admin.shell("recover", "--confirm", plan.substring(plan.lastIndexOf(' ') + 1));

      assertTrue(outcome.endsWith("Nothing needs recovery."), outcome);
      awaitHealthy(admin);
      awaitHealthy(new AdminClient(b));
      assertEquals(List.of(key("kept")), orders.scan());
      admin.shell("backup:restore", "Late", "Late", "--time", "latest");
      assertEquals(List.of(key("archived")), late.scan());
      assertTrue(admin.shell("setting:list").contains("Late*"));
      admin.shell("setting:unset", "group.early");
      admin.shell("backup:create", "Orders");
      assertEquals("Nothing needs recovery.", new AdminClient(b).shell("recover"));
    }
  }

  /** A server that has found the database missing needs some seconds to connect again. */
  private static void awaitRollbackWarning(FelixServer server) {
    AdminClient admin = new AdminClient(server);
    Waits.until(
        () -> "the server warns: " + admin.get("api/health").body(),
        () -> admin.isServing("api/health", "was found rolled back"));
    server.awaitServing("pg");
  }

  private static void awaitHealthy(AdminClient admin) {
    Waits.until(
        () -> "all checks pass: " + admin.get("api/health").body(),
        () -> admin.isServing("api/health", "^(?!.*(WARNING|FAILED)).*OK"));
  }
}
