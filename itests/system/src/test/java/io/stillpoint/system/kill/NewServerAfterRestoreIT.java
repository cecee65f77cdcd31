package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.PostgresServers;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the home to a time before a revocation, which only the backup store remembers. */
@Tag("OPS-22")
class NewServerAfterRestoreIT {
  @TempDir static Path folder;
  private static String database;
  private static String dump;
  private static String revoked;

  @BeforeAll
  static void dumpAndRevoke() throws Exception {
    database = TestServer.createDatabase();
    dump = TestServer.createDatabase();
    try (ServerProcess first =
        ServerProcess.start(folder.resolve("first"), PostgresServers.homeConfig(database))) {
      first.command("setting:set", "backup.store=" + folder.resolve("store"));
      CountingLoad.createTable(first);
      first.command("backup:create", CountingLoad.TABLE);
      revoked =
          AdminClient.parse(first.command("key:create", "old", "--json"))
              .get("accessKeyId")
              .asText();
      first.stop();
      TestServer.copyDatabase(database, dump);
      Files.copy(
          folder.resolve("first/data/state.json"),
          Files.createDirectories(folder.resolve("outdated/data")).resolve("state.json"));
      first.start();
      first.command("key:revoke old; key:create successor");
      Workloads.await(
          "the state is saved", () -> TestDeployment.isSaved(folder.resolve("store"), "successor"));
      first.stop();
    }
  }

  @AfterAll
  static void drop() {
    TestServer.dropDatabase(database);
    TestServer.dropDatabase(dump);
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "outdated"})
  void neverAcceptsRevokedKey(String dataFolder) throws Exception {
    TestServer.copyDatabase(dump, database);
    Path data = folder.resolve(dataFolder);
    configure(data, "masterKey=file:" + folder.resolve("first/keys/master.key"));
    try (ServerProcess server = ServerProcess.unstarted(data)) {
      FutureTask<String> verdict = new FutureTask<>(() -> awaitVerdict(server));
      new Thread(verdict).start();
      try {
        server.start();
        String first = verdict.get(1, TimeUnit.MINUTES);
        assertTrue(first.contains("UnrecognizedClientException"), first);
      } finally {
        verdict.cancel(true);
      }
    }
  }

  /**
   * Returns the first answer other than 503. A key that is accepted gets InvalidSignatureException.
   */
  private static String awaitVerdict(ServerProcess server) throws Exception {
    String time = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "");
    HttpRequest request =
        HttpRequest.newBuilder(server.endpoint())
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810.ListTables")
            .header("X-Amz-Date", time)
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=%s/%.8s/us-east-1/dynamodb/aws4_request, SignedHeaders=host;x-amz-date;x-amz-target, Signature=%s"
                    .formatted(revoked, time, "0".repeat(64)))
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    AtomicReference<String> body = new AtomicReference<>();
    Workloads.await(
        "the server judges the key",
        () -> {
          try {
            HttpResponse<String> response =
                client.send(request, HttpResponse.BodyHandlers.ofString());
            body.set(response.body());
            return response.statusCode() != 503;
          } catch (ConnectException e) {
            return false;
          }
        });
    return body.get();
  }

  private static void configure(Path data, String setting) throws IOException {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (var file : PostgresServers.homeConfig(database).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    Files.write(etc.resolve("stillpoint.cfg"), List.of("home=pg", setting));
  }
}
