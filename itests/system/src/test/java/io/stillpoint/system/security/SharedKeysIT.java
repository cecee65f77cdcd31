package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Manages a key on one server and uses it on another that shares the metadata store. */
@Tag("DDB-10")
class SharedKeysIT {
  private final String database = TestServer.createDatabase();

  @AfterEach
  void dropDatabase() {
    TestServer.dropDatabase(database);
  }

  @Test
  void otherServerFollowsCreationAndRevocation(@TempDir Path a, @TempDir Path b) throws Exception {
    try (ServerProcess first = ServerProcess.start(a, PostgresServers.homeConfig(database));
        ServerProcess second = ServerProcess.start(b, PostgresServers.homeConfig(database))) {
      ApiRequest unsigned = ApiRequest.of(second.endpoint(), "DynamoDB_20120810.ListTables", "{}");
      await("OK", unsigned);

      JsonNode key = new ObjectMapper().readTree(first.command("key:create", "app", "--json"));
      ApiRequest signed =
          unsigned.signed(
              AwsCredentialsIdentity.create(
                  key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()));
      await("MissingAuthenticationToken", unsigned);
      await("ServiceUnavailable", signed);
      Waits.until(
          "the server without the master key is not ready",
          () -> ApiRequest.exchange(HttpRequest.newBuilder(second.endpoint())).statusCode() == 503);

      Files.createDirectories(b.resolve("keys"));
      Files.copy(a.resolve("keys/master.key"), b.resolve("keys/master.key"));
      await("OK", signed);

      first.command("key:revoke", "app");
      long start = System.nanoTime();
      await("UnrecognizedClient", signed);
      System.out.println(
          "The revocation arrived after "
              + Duration.ofNanos(System.nanoTime() - start).toMillis()
              + " ms");
      assertEquals("MissingAuthenticationToken", unsigned.outcome());
    }
  }

  private static void await(String outcome, ApiRequest request) {
    Waits.until("the outcome is " + outcome, () -> request.outcome().equals(outcome));
  }
}
