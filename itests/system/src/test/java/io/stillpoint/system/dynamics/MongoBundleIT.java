package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.fixtures.mongodb.ClusterClient;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.LoadPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Installs, updates, swaps to and diagnoses the MongoDB bundle in a running server. */
@ExtendWith(SharedServer.Stopped.class)
class MongoBundleIT {
  private static final String BUNDLE = "io.stillpoint.mongodb";
  private static final String JAR = "bundles/2-storage/stillpoint-mongodb.jar";
  private static final int UPDATES = Integer.getInteger("stillpoint.cycles", 1);
  private static final int CONNECTIONS = 8;

  private final String database = MongoTestServer.createDatabase();
  private final Map<String, List<String>> config =
      MongoServers.config(MongoTestServer.uri(), database, "local");

  @TempDir private Path data;

  @AfterEach
  void dropDatabase() {
    MongoTestServer.dropDatabase(database);
  }

  @Test
  @Tag("RT-2")
  @Tag("RT-3")
  @Tag("cycles")
  @Tag("slow")
  void installsAndUpdatesUnderLoadWithoutLeaks(@TempDir Path jars) throws Exception {
    ProcessResources resources = new ProcessResources();
    config.put("stillpoint.cfg", List.of("place.documents=mongo"));
    try (FelixServer server = FelixServer.start(data, "local", config)) {
      PluginControl plugins = new PluginControl(server);
      server.awaitServing("mongo");
      plugins.uninstall("mongodb");
      try (TableWorkload load = TableWorkload.start(server, "rows", 2)) {
        plugins.install(BundleJar.inDistribution(JAR));
        server.awaitServing("mongo");
        load.finishAndCheck();
      }
      assertEquals(
          300_000L,
          server
              .context()
              .getAllServiceReferences(
                  SnapshotEngine.class.getName(), "(stillpoint.instance=mongo)")[0]
              .getProperty(MongoInstance.SNAPSHOT_LIFETIME));
      BundleControl bundle = new BundleControl(server, BUNDLE);
      try (TableWorkload load = TableWorkload.start(server, "documents", CONNECTIONS)) {
        for (int i = 1; i <= UPDATES; i++) {
          load.awaitAcknowledged();
          bundle.trackLoader();
          plugins.update(BundleJar.withVersion(JAR, jars.resolve(i + ".jar"), "9.0." + i));
          assertEquals("9.0." + i, bundle.version());
        }
        load.finishAndCheck();
      }
      assertEquals(
          1,
          MongoTestServer.database(database)
              .getCollection("catalog")
              .countDocuments(BsonDocument.parse("{name: 'documents'}")));
      bundle.stop();
      resources.awaitExit(
          name -> name.matches(".*(mongo|cluster-|MaintenanceTimer|BufferPoolPruner).*"));
      bundle.assertOldLoadersCollected();
    }
  }

  @Test
  @Tag("RT-5")
  void swapsToMongoAndBackUnderLoad() throws Exception {
    swapUnderLoad("mongo", "local");
  }

  @Test
  @Tag("RT-5")
  @Tag("sharded")
  void swapsFromReplicaSetToShardedClusterAndBackUnderLoad() throws Exception {
    addInstance("cluster", "uri=" + ClusterClient.shared().uri());
    try {
      swapUnderLoad("mongo", "cluster", "mongo");
    } finally {
      ClusterClient.shared().dropDatabase(database);
    }
  }

  private void swapUnderLoad(String... targets) throws Exception {
    // Unpaced writers starve mongod on a small machine. SwapThrottlingTest covers overload.
    LoadPlan plan = LoadPlan.standard(Long.MAX_VALUE).withThreads(CONNECTIONS).withPerSecond(100);
    try (ServerProcess server = ServerProcess.start(data, config);
        TableWorkload load = TableWorkload.start(server.endpoint(), "load", plan)) {
      for (String target : targets) {
        server.awaitServing(target);
        load.awaitAcknowledged();
        server.command("swap:start", "load", "--to", target);
        String status = server.command("swap:status", "load", "--wait", "--json");
        assertTrue(status.contains("\"servingInstance\":\"" + target + "\""), status);
        load.awaitAcknowledged();
        server.command("swap:finish", "load");
        server.command("swap:status", "load", "--wait");
      }
      load.finishAndCheck();
    }
  }

  @Test
  @Tag("MONGO-2")
  @Tag("OPS-9")
  @Tag("slow")
  void explainsEachFailureInOneLineWithoutSecrets() throws Exception {
    Path password = Files.writeString(data.resolve("password"), "s3cr3t");
    try (MongoProcess standalone = MongoProcess.mongod()) {
      addInstance("alone", "uri=" + standalone.uri());
      addInstance(
          "denied", "uri=" + MongoTestServer.uri() + "\nuser=app\npassword=file:" + password);
      addInstance("typo", "uri=mongodb://app:s3cr3t");
      addInstance("down", "uri=mongodb://127.0.0.1:1");
      try (ServerProcess server = ServerProcess.start(data, config)) {
        assertDiagnosis(server, "alone", "not a replica set member. Start mongod with --replSet");
        assertDiagnosis(server, "denied", "Authentication failed.). Check user, password");
        assertDiagnosis(server, "typo", "uri is missing or malformed: use mongodb://");
        assertDiagnosis(server, "down", "127.0.0.1:1: Connection refused). Check the hosts");
        assertFalse(Files.readString(data.resolve("log/stillpoint.log")).contains("s3cr3t"));
      }
    }
  }

  private void addInstance(String name, String lines) {
    config.put(
        BUNDLE + "-" + name + ".cfg", List.of("instance=" + name, "database=" + database, lines));
  }

  private static void assertDiagnosis(ServerProcess server, String instance, String expected)
      throws Exception {
    Workloads.await(
        "instance:diag says: " + expected,
        () -> {
          String output = server.command("instance:diag", instance);
          assertFalse(output.contains("s3cr3t"), output);
          return output.lines().filter(line -> line.contains(expected)).count() == 1;
        });
  }
}
