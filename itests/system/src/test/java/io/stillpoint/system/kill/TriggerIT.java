package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.Workloads.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Runs triggers on real servers against a function on loopback. */
@Tag("DEV-3")
class TriggerIT {
  @TempDir Path folder;
  private TestFunction function;
  private TestFunction second;
  private long written;

  @BeforeEach
  void startFunction() throws IOException {
    function = new TestFunction();
    second = new TestFunction();
  }

  @AfterEach
  void stopFunction() {
    function.close();
    second.close();
  }

  @Test
  @Tag("kills")
  void missesNothingAcrossKillSwapAndOutage() throws Exception {
    try (TestDeployment deployment = new TestDeployment(folder)) {
      ServerProcess owner = deployment.join();
      createTable(owner, "Orders");
      owner.command(
          "instance:add other --backend postgres user=postgres database="
              + deployment.vendorDatabase
              + " "
              + deployment.vendorAccess());
      create(
          owner,
          "--batch-size 7 --batching-window 1 --concurrency 1 --secret file:"
              + folder.resolve("password"));
      ServerProcess other = deployment.join();
      write(other, 50);
      awaitAll();
      assertEquals("Bearer " + TestDeployment.SECRET, function.authorization);

      other.command("swap:start Orders --to other");
      write(other, 200);
      other.command("swap:status Orders --wait");
      function.down = true;
      write(owner, 50);
      await("a warning", () -> other.shell("health:check").contains("Cannot reach the function"));
      owner.kill();
      function.down = false;
      write(other, 50);
      awaitAll();
      assertTrue(function.processed.size() <= written + 7, "more than one event was repeated");

      String operator =
          AdminClient.parse(
                  other.command("operator:create ada --role administrator --read-items --json"))
              .get("token")
              .asText();
      assertTrue(
          deployment
              .remote(
                  1, operator, "trigger:create Orders --url http://127.0.0.2/ --secret env:HOME")
              .contains("remote.NAME="));
    }
  }

  @Test
  void blocksOnFailingRecordUnlessThereIsDeadLetterTable() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder);
        DynamoDbClient sdk = Workloads.connect(server)) {
      createTable(server, "Orders");
      createTable(server, "Failed");
      function.poison.add(3L);
      write(server, 6);
      String blocked = create(server, "--starting-position trim-horizon");
      await("a warning", () -> server.shell("health:check").contains("has failed on record"));
      assertEquals(List.of(1L, 2L), function.distinct());

      server.command("trigger:delete " + blocked);
      create(server, "--starting-position trim-horizon --dead-letter-table Failed --retries 1");
      write(server, 1);
      sdk.deleteTable(table -> table.tableName("Orders"));
      await("the end", () -> server.command("trigger:list").contains("stream has ended"));
      assertEquals(List.of(1L, 2L, 4L, 5L, 6L, 7L), function.distinct());
      var letters = sdk.scan(scan -> scan.tableName("Failed")).items();
      assertEquals(
          List.of("3"),
          letters.stream()
              .map(item ->
                  AdminClient.parse(item.get("event").s())
                      .at("/Records/0/dynamodb/NewImage/n/N")
                      .asText())
              .toList());
    }
  }

  @Test
  @Tag("NET-2")
  void keepsOrderWhenFunctionFailsAmongEventsThatWereReadAhead() throws Exception {
    try (ServerProcess server = ServerProcess.start(folder)) {
      createTable(server, "Orders");
      function.poison.add(20L);
      write(server, 90);
      create(server, "--starting-position trim-horizon --batch-size 3");
      await("the record before the failing one", () -> function.processed.contains(19L));
      function.poison.clear();

      awaitAll();
    }
  }

  @Test
  void refusesTargetThatWasChangedInTheDatabase() throws Exception {
    try (TestDeployment deployment = new TestDeployment(folder)) {
      ServerProcess server = deployment.join();
      createTable(server, "Orders");
      create(server, "");
      server.stop();
      TestServer.execute(
          deployment.home,
          "UPDATE stillpoint.revisions SET value = convert_to(replace(convert_from(value, 'UTF8'), '"
              + function.url()
              + "', '"
              + second.url()
              + "'), 'UTF8') WHERE collection = 'deployment' AND key = 'record'");
      server.start();
      write(server, 1);
      await("the refusal", () -> server.shell("health:check").contains("after it was signed"));
      awaitAll();
      assertEquals(List.of(), second.processed);
    }
  }

  @Test
  @Tag("OPS-22")
  void restoredHomeNeitherRevivesDeletedTriggerNorLosesNewOne() throws Exception {
    try (TestDeployment deployment = new TestDeployment(folder)) {
      ServerProcess server = deployment.join();
      replaceTriggerAfterBackupOfHome(deployment, server);
      deployment.restoreHome();
      function.down = false;
      write(server, 2);

      awaitAll();
      assertEquals(List.of(), second.processed);
    }
  }

  @Test
  @Tag("OPS-22")
  @Tag("slow")
  void newServerOnRestoredHomeNeverRunsDeletedTrigger() throws Exception {
    try (TestDeployment deployment = new TestDeployment(folder)) {
      Path store = folder.resolve("store");
      ServerProcess server = deployment.join();
      server.command("setting:set backup.store=" + store);
      replaceTriggerAfterBackupOfHome(deployment, server);
      server.command("backup:create Orders");
      await("the saved state", () -> TestDeployment.isSaved(store, function.url()));

      ServerProcess replacement = deployment.restoreHomeForNewServer();
      function.down = false;
      write(replacement, 2);

      awaitAll();
      assertEquals(List.of(), second.processed);
    }
  }

  /** Leaves two undelivered records in a table that is not on the home. */
  private void replaceTriggerAfterBackupOfHome(TestDeployment deployment, ServerProcess server)
      throws Exception {
    createTable(server, "Orders");
    server.command(
        "instance:add other --backend postgres user=postgres database="
            + deployment.vendorDatabase
            + " "
            + deployment.vendorAccess());
    server.command("swap:start Orders --to other");
    server.command("swap:status Orders --wait");
    server.command("swap:finish Orders");
    server.command("trigger:create Orders --url " + second.url());
    deployment.backUpHome();
    server.command("trigger:delete Orders");
    create(server, "");
    function.down = true;
    write(server, 2);
  }

  @Test
  @Tag("OPS-22")
  @Tag("failover")
  void continuesAfterAsynchronousFailoverAndReportsItUntilRecover() throws Exception {
    try (ReplicatedPair pair = ReplicatedPair.startSynchronous();
        ServerProcess server = ServerProcess.start(folder.resolve("server"), homeOn(pair))) {
      createTable(server, "Orders");
      create(server, "");
      pair.stopReplication();
      write(server, 9);
      awaitAll();

      pair.primary().crash();
      pair.promote();
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        for (int i = 0; i < 12; i++) {
          long value = ++written;
          await("a write", () -> tryWrite(sdk, value));
        }
      }

      awaitAll();
      await("the report", () -> server.shell("health:check").contains("writes that are gone"));
      server.command("recover", "--yes");
      assertFalse(server.command("trigger:list").contains("writes that are gone"));
    }
  }

  private static Map<String, List<String>> homeOn(ReplicatedPair pair) {
    String ports = pair.primary().port() + "," + pair.standby().port();
    return Map.of(
        "io.stillpoint.postgres-main.cfg",
        List.of(
            "instance=main",
            "host=localhost,localhost",
            "port=" + ports,
            "database=postgres",
            "user=postgres",
            "sslMode=disable"),
        "stillpoint.cfg",
        List.of("home=main", "default=main"));
  }

  private void createTable(ServerProcess server, String name) throws Exception {
    Path definition = Files.writeString(folder.resolve("table.json"), DevelopmentIT.TABLE);
    server.command(
        "table:import "
            + name
            + " "
            + Files.writeString(folder.resolve("none.json"), "[]")
            + " --definition "
            + definition);
  }

  private String create(ServerProcess server, String options) throws Exception {
    return AdminClient.parse(
            server.command("trigger:create Orders --json --url " + function.url() + " " + options))
        .get("id")
        .asText();
  }

  /** Gives one item the next values. */
  private void write(ServerProcess server, int times) {
    try (DynamoDbClient sdk = Workloads.connect(server)) {
      for (int i = 0; i < times; i++) {
        put(sdk, ++written);
      }
    }
  }

  private static void put(DynamoDbClient sdk, long value) {
    var item =
        Map.of("id", AttributeValue.fromS("a"), "n", AttributeValue.fromN(Long.toString(value)));
    sdk.putItem(put -> put.tableName("Orders").item(item));
  }

  private static boolean tryWrite(DynamoDbClient sdk, long value) {
    try {
      put(sdk, value);
      return true;
    } catch (SdkException e) {
      return false;
    }
  }

  private void awaitAll() throws Exception {
    await("the last record", () -> function.processed.contains(written));
    assertEquals(LongStream.rangeClosed(1, written).boxed().toList(), function.distinct());
  }
}
