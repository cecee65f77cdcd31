package io.stillpoint.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import io.stillpoint.mongodb.database.StepListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests who can end a silent server's transaction when MongoDB requires logins. */
@Tag("HA-1")
@Tag("ci")
@Timeout(180)
class OtherUsersTest {
  private static final String DATABASE = "tables";
  private static ReplicaSet replicas;
  private static MongoClient root;
  private static Path password;
  private static String host;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    password = Files.writeString(folder.resolve("password"), "secret");
    replicas = new ReplicaSet(1, "--keyFile=" + ConnectingTest.keyFile(folder));
    MongoProcess primary = replicas.primary();
    host = primary.host();
    primary.admin("{createUser: 'root', pwd: 'secret', roles: ['root']}");
    root = connect("root");
    admin("{createUser: 'app', pwd: 'secret', roles: [{role: 'readWrite', db: 'tables'}]}");
  }

  @AfterAll
  static void stop() {
    root.close();
    replicas.close();
  }

  @Test
  void namesRecentUsersIfItCannotReadTheLimit() throws Exception {
    noteUser("root", 0);
    noteUser("former", 3);
    try (MongoInstance own = open("app")) {
      awaitWarning(own, "(app@admin, root@admin)");
      awaitWarning(own, "which this server cannot read");
    }
  }

  @Test
  void warnsOfOtherUserUntilTheLimitIsShort() throws Exception {
    setLimit(60);
    noteUser("app", 0);
    try (MongoInstance own = open("root")) {
      awaitWarning(own, "transactionLifetimeLimitSeconds, which is 60");
      setLimit(10);
      MongoProcess.await(
          "the warning ends", () -> own.storage().diagnostics().warnings().isEmpty());
    }
  }

  @Test
  void endsTransactionsOfItsOwnUserWithOnlyReadWriteRole() throws Exception {
    setLimit(3_600);
    try (MongoInstance own = open("app");
        MongoClient silent = connect("app");
        ClientSession first = silent.startSession();
        ClientSession second = silent.startSession()) {
      StoredTable table =
          own.storage().create(TableFixture.newTable(TableId.random(), 1), TableFixture.deadline());
      var catalog = silent.getDatabase(DATABASE).getCollection("catalog");
      first.startTransaction();
      catalog.deleteOne(first, BsonDocument.parse("{_id: /^table:/}"));
      second.startTransaction();
      catalog.deleteOne(second, BsonDocument.parse("{_id: /^name:/}"));
      own.storage().delete(table.at(), TableFixture.deadline());
      MongoProcess.await(
          "the table is gone", () -> own.storage().tables(TableFixture.deadline()).isEmpty());
    }
  }

  private static MongoInstance open(String user) throws InterruptedException {
    CountDownLatch serving = new CountDownLatch(1);
    MongoInstance instance =
        MongoInstance.start(
            MongoInstances.settings(
                List.of("instance=test", "uri=" + replicas.uri(), "database=" + DATABASE),
                "user=" + user,
                "password=file:" + password),
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.countDown();
              }
            },
            StepListener.NONE);
    serving.await();
    return instance;
  }

  private static void awaitWarning(MongoInstance instance, String text) {
    MongoProcess.await(
        text, () -> instance.storage().diagnostics().warnings().toString().contains(text));
  }

  private static void noteUser(String user, int minutesAgo) {
    root.getDatabase(DATABASE)
        .getCollection("catalog")
        .updateOne(
            Filters.eq("user:" + user + "@admin"),
            Updates.set("seen", Instant.now().minus(Duration.ofMinutes(minutesAgo))),
            new UpdateOptions().upsert(true));
  }

  private static void setLimit(int seconds) {
    admin("{setParameter: 1, transactionLifetimeLimitSeconds: " + seconds + "}");
  }

  private static void admin(String command) {
    root.getDatabase("admin").runCommand(BsonDocument.parse(command));
  }

  private static MongoClient connect(String user) {
    return MongoClients.create(
        "mongodb://%s:secret@%s/?appName=stillpoint:%s".formatted(user, host, DATABASE));
  }
}
