package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.fixtures.mongodb.ShardedCluster;
import io.stillpoint.mongodb.database.Address;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DatabaseMonitor;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.support.lifecycle.StatusListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the status that an instance reports for each kind of deployment and configuration. */
@Tag("OPS-9")
@Timeout(180)
@Tag("ci")
class ConnectingTest {
  private static final String SECRET = "s3cr3t";

  private final String database = "test_" + UUID.randomUUID();
  private final List<String> statuses = new CopyOnWriteArrayList<>();

  private MongoInstance start(String uri, String... more) {
    statuses.clear();
    return MongoInstance.start(
        MongoInstances.settings(
            List.of("instance=test", "uri=" + uri, "database=" + database), more),
        (status, reason) -> statuses.add(status + " " + reason),
        StepListener.NONE);
  }

  private void awaitStatus(String regex) {
    assertDoesNotThrow(
        () ->
            MongoProcess.await(
                regex,
                () -> !statuses.isEmpty() && statuses.get(statuses.size() - 1).matches(regex)),
        statuses::toString);
    assertFalse(statuses.toString().contains(SECRET), statuses::toString);
  }

  private void assertUnsupported(MongoProcess server, String reason) {
    try (server;
        MongoInstance instance = start(server.uri())) {
      awaitStatus("FAILED The mongodb backend cannot use .*" + reason + ".*");
      UnsupportedException thrown =
          assertThrows(
              UnsupportedException.class,
              () -> instance.snapshots().openTableSnapshot("0", "Music", TableFixture.deadline()));
      TableFixture.assertContains(reason, thrown.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "uri=mongodb://app:s3cr3t@host",
        "uri=mongodb://app:s3cr3t",
        "uri=s3cr3t",
        "uri=mongodb+srv://a.b.invalid/?maxPoolSize=s3cr3t",
        "uri=mongodb://host/?compressors=zstd",
        "uri=mongodb://host/?loadBalanced=true",
        "uri=mongodb://host/?proxyPassword=s3cr3t",
        "password=s3cr3t",
        "database=admin",
        "database=",
        "user=app"
      })
  void rejectsInvalidSettingWithoutQuotingSecret(String line) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> start("mongodb://host", line))
            .getMessage();
    TableFixture.assertContains(line.substring(0, line.indexOf('=')), message);
    assertFalse(message.contains(SECRET), message);
  }

  @Test
  @Tag("MONGO-2")
  void rejectsStandaloneServer() {
    assertUnsupported(MongoProcess.mongod(), "not a replica set member");
  }

  @Test
  @Tag("slow")
  void namesReplicaSetThatNoHostBelongsTo() {
    try (ReplicaSet replicas = new ReplicaSet(1);
        MongoInstance instance =
            start("mongodb://" + replicas.primary().host() + "/?replicaSet=other")) {
      awaitStatus("CONNECTING .*belongs to the replica set '\\w+', not 'other'.*");
      assertThrows(
          TransientException.class, () -> instance.storage().tables(TableFixture.deadline()));
    }
  }

  @ParameterizedTest
  @CsvSource({"1, earlier build", "2, earlier build", "4, earlier build", "99, newer version"})
  @Tag("RT-12")
  void refusesOtherFormatUnchanged(int format, String writer) {
    try (MongoInstance instance = MongoInstances.open("test", database)) {
      instance
          .storage()
          .create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline());
    }
    // An instance that served would drop this table.
    changeCatalog("{_id: /^table:/}", "{state: 'DELETING'}");
    changeCatalog("{_id: 'layout'}", "{value: " + format + "}");
    BsonDocument before = collectionHashes();
    try (MongoInstance instance = start(MongoTestServer.uri())) {
      awaitStatus("FAILED .*" + database + ".*" + writer + ".*");
      MongoProcess.await("the instance has tried again", () -> statuses.size() > 1);
      assertThrows(
          TransientException.class, () -> instance.storage().tables(TableFixture.deadline()));
    }
    assertEquals(before, collectionHashes());
  }

  @Test
  @Tag("RT-12")
  void stopsServingDatabaseThatWasRestoredInEarlierFormat() {
    try (MongoInstance instance = start(MongoTestServer.uri())) {
      awaitStatus("SERVING.*");
      changeCatalog("{_id: 'layout'}", "{value: 1}");
      awaitStatus("FAILED .*earlier build.*");
      assertThrows(
          TransientException.class, () -> instance.storage().tables(TableFixture.deadline()));
    }
  }

  private void changeCatalog(String filter, String fields) {
    MongoTestServer.database(database)
        .getCollection("catalog")
        .updateOne(BsonDocument.parse(filter), BsonDocument.parse("{$set: " + fields + "}"));
  }

  private BsonDocument collectionHashes() {
    return MongoTestServer.database(database)
        .runCommand(BsonDocument.parse("{dbHash: 1}"), BsonDocument.class)
        .getDocument("collections");
  }

  @Test
  void stopsServingDatabaseThatWasDropped() {
    AtomicBoolean used = new AtomicBoolean();
    StatusListener listener =
        new StatusListener() {
          @Override
          public void changed(InstanceStatus status, String reason) {
            statuses.add(status + " " + reason);
          }

          @Override
          public Optional<String> creationRefusal(String location) {
            return Optional.of("expected data").filter(reason -> used.get());
          }
        };
    Settings settings =
        MongoInstances.settings(
            List.of("instance=test", "uri=" + MongoTestServer.uri(), "database=" + database));
    try (MongoInstance instance = MongoInstance.start(settings, listener, StepListener.NONE)) {
      awaitStatus("SERVING.*");
      used.set(true);
      MongoTestServer.dropDatabase(database);
      assertThrows(
          TransientException.class,
          () ->
              instance
                  .storage()
                  .create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline()));
      awaitStatus("FAILED expected data");
    }
  }

  @Test
  @Tag("sharded")
  void rejectsClusterWithoutShards() {
    try (ReplicaSet configServers = new ReplicaSet(1, "--configsvr")) {
      assertUnsupported(MongoProcess.mongos(configServers), "no shards");
    }
  }

  @Test
  @Tag("sharded")
  @Tag("MONGO-6")
  void worksOnClusterWithDocumentedRolesAndReportsLostShard(@TempDir Path folder) throws Exception {
    String password = "password=file:" + Files.writeString(folder.resolve("password"), SECRET);
    try (ShardedCluster cluster =
        new ShardedCluster(List.of(1, 1), "--keyFile=" + keyFile(folder))) {
      createUser(cluster.routers().get(0));
      try (MongoInstance instance = start(cluster.uri(), "user=app", password)) {
        awaitStatus("FAILED Access .*listShards.*clusterMonitor.*");
        grant(cluster, "clusterMonitor");
        awaitStatus("FAILED Access .*enableSharding\\).*");
        grant(cluster, "enableSharding");
        awaitStatus("SERVING.*");
        assertRollsBackAbandonedTransaction(instance.storage(), cluster.routers().get(0));
        MongoProcess shard = cluster.shards().get(1).primary();
        shard.kill();
        awaitStatus("CONNECTING Cannot reach .*every shard.*");
        shard.start();
        awaitStatus("SERVING.*");
      }
    }
  }

  /** Grants through every router, because each caches a user's roles for 30 seconds. */
  private static void grant(ShardedCluster cluster, String role) {
    for (MongoProcess router : cluster.routers()) {
      try (MongoClient root = MongoClients.create("mongodb://root:root@" + router.host())) {
        root.getDatabase("admin")
            .runCommand(BsonDocument.parse("{grantRolesToUser: 'app', roles: ['" + role + "']}"));
      }
    }
  }

  /** An open transaction of the same user and application keeps the table from being deleted. */
  private void assertRollsBackAbandonedTransaction(StorageEngine storage, MongoProcess router) {
    StoredTable table =
        storage.create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline());
    assertEquals(List.of(), storage.diagnostics().orphans(TableFixture.deadline()));
    String uri =
        "mongodb://app:%s@%s/?appName=stillpoint:%s".formatted(SECRET, router.host(), database);
    try (MongoClient client = MongoClients.create(uri);
        ClientSession session = client.startSession()) {
      session.startTransaction();
      client.getDatabase(database).getCollection("catalog").deleteMany(session, new BsonDocument());
      storage.delete(table.at(), TableFixture.deadline());
      MongoProcess.await(
          "the table is gone", () -> storage.tables(TableFixture.deadline()).isEmpty());
    }
  }

  static Path keyFile(Path folder) throws Exception {
    return Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("members"), "sharedkey"),
        PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  @Tag("slow")
  void recoversFromDatabaseCrash() {
    try (ReplicaSet replicas = new ReplicaSet(1);
        MongoInstance instance = start(replicas.uri())) {
      awaitStatus("SERVING.*");
      StoredTable table =
          instance
              .storage()
              .create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline());
      MongoProcess server = replicas.primary();
      server.kill();
      awaitStatus("CONNECTING Cannot reach .*Connection refused.*");
      server.start();
      awaitStatus("SERVING.*");
      assertEquals(List.of(table), instance.storage().tables(TableFixture.deadline()));
    }
  }

  /** A restored or recreated replica set has an older election term than the driver has seen. */
  @Test
  @Tag("slow")
  void reconnectsToReplicaSetWithOlderElectionTerm() {
    try (ReplicaSet replicas = new ReplicaSet(1)) {
      MongoProcess server = replicas.primary();
      server.admin("{replSetStepDown: 1, secondaryCatchUpPeriodSecs: 0, force: true}");
      replicas.awaitHealthy();
      try (MongoInstance instance = start(replicas.uri())) {
        awaitStatus("SERVING.*");
        server.restartEmpty();
        server.admin("{replSetInitiate: {}}");
        awaitStatus("CONNECTING.*");
        awaitStatus("SERVING.*");
        assertEquals(List.of(), instance.storage().tables(TableFixture.deadline()));
      }
    }
  }

  @Test
  @Tag("slow")
  void worksOverTlsWithOnlyReadWriteRole(@TempDir Path folder) throws Exception {
    Path certificate = selfSignedCertificate(folder);

    Path password = Files.writeString(folder.resolve("password"), SECRET + "-old");
    try (ReplicaSet replicas =
        new ReplicaSet(
            1,
            "--keyFile=" + keyFile(folder),
            "--tlsMode=allowTLS",
            "--tlsCertificateKeyFile=" + certificate + ".key",
            "--tlsCAFile=" + certificate,
            "--tlsAllowConnectionsWithoutCertificates")) {
      createUser(replicas.primary());
      assertUnavailable(start(replicas.uri() + "&tls=true"), "CONNECTING .*certification path.*");
      assertUnavailable(start(replicas.uri()), "FAILED Access .*Unauthorized.*");
      try (MongoInstance instance =
          start(
              replicas.uri(),
              "user=app",
              "password=file:" + password,
              "tlsRootCertificate=" + certificate)) {
        awaitStatus("FAILED Access .*AuthenticationFailed.*");
        Files.writeString(password, SECRET);
        awaitStatus("SERVING.*");
        StorageEngine storage = instance.storage();
        StoredTable table =
            storage.create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline());
        assertEquals(List.of(), storage.diagnostics().orphans(TableFixture.deadline()));
        storage.delete(table.at(), TableFixture.deadline());
        MongoProcess.await(
            "the table is gone", () -> storage.tables(TableFixture.deadline()).isEmpty());
      }
      Address address =
          new Address(
              replicas.uri(),
              database,
              "app",
              SecretReference.parse("password", "file:" + password),
              "admin",
              "");
      try (Database client = new Database("test", address, StepListener.NONE)) {
        new DatabaseMonitor(client, address).poll();
      }
    }
  }

  /**
   * An unauthenticated client may only create the first administrator, who then creates the user.
   */
  private void createUser(MongoProcess server) {
    server.admin("{createUser: 'root', pwd: 'root', roles: ['root']}");
    try (MongoClient root = MongoClients.create("mongodb://root:root@" + server.host())) {
      root.getDatabase("admin")
          .runCommand(
              BsonDocument.parse(
                  "{createUser: 'app', pwd: '%s', roles: [{role: 'readWrite', db: '%s'}]}"
                      .formatted(SECRET, database)));
    }
  }

  private void assertUnavailable(MongoInstance instance, String status) {
    try (instance) {
      awaitStatus(status);
      assertThrows(
          TransientException.class, () -> instance.storage().tables(TableFixture.deadline()));
    }
  }

  /**
   * Writes a certificate for the loopback address, and a ".key" file with both the key and the
   * certificate.
   */
  private static Path selfSignedCertificate(Path folder) throws Exception {
    String script =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout cert.key -out cert && cat cert >> cert.key";
    Process openssl =
        new ProcessBuilder("sh", "-c", script)
            .directory(folder.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    Assumptions.assumeTrue(openssl.waitFor() == 0, "not run: needs openssl");
    return folder.resolve("cert");
  }
}
