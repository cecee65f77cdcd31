package io.stillpoint.system.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs in to a stub of STS and an empty bucket, since S3Proxy has no temporary credentials. */
@Tag("BKP-2")
class AwsCredentialsIT {
  private static final String CREDENTIALS =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
      <AccessKeyId>TEMPORARY</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
      <SessionToken>session-of-%s</SessionToken><Expiration>%s</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;

  private final Set<String> sessions = ConcurrentHashMap.newKeySet();

  @TempDir Path data;
  private HttpServer stub;
  private String url;

  @BeforeEach
  void startStub() throws IOException {
    stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    stub.createContext("/", this::respond);
    stub.start();
    url = "http://127.0.0.1:" + stub.getAddress().getPort();
    Files.write(
        Files.createDirectory(data.resolve("etc")).resolve("io.stillpoint.backup.cfg"),
        List.of("store=s3://backups", "store.endpoint=" + url));
  }

  @AfterEach
  void stopStub() {
    stub.stop(0);
  }

  @Test
  void readsAProfileThatIsCreatedAndRenewedLater() throws Exception {
    Path credentials = data.resolve("credentials");
    String profile = "[default]\naws_access_key_id=A\naws_secret_access_key=B\naws_session_token=";
    Map<String, String> environment =
        Map.of(
            "AWS_SHARED_CREDENTIALS_FILE",
            credentials.toString(),
            "AWS_CONFIG_FILE",
            "/absent",
            "AWS_EC2_METADATA_DISABLED",
            "true");
    try (ServerProcess server =
        ServerProcess.start(data, List.of("env", "-u", "AWS_ACCESS_KEY_ID"), environment)) {
      String failure = server.shell("backup:sync");
      assertTrue(failure.startsWith("1\n"), failure);
      Files.writeString(credentials, profile + "expiring");
      server.command("backup:sync");
      Files.writeString(credentials, profile + "renewed");
      server.command("backup:sync");
      assertEquals(Set.of("expiring", "renewed"), sessions);
    }
  }

  @Test
  @Tag("slow")
  void exchangesTheCurrentTokenForCredentials() throws Exception {
    Path token = data.resolve("token");
    Map<String, String> environment =
        Map.of(
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            token.toString(),
            "AWS_ROLE_ARN",
            "arn:aws:iam::111122223333:role/backups",
            "AWS_ENDPOINT_URL_STS",
            url,
            "AWS_ENDPOINT_URL",
            "http://127.0.0.1:1");
    try (ServerProcess server =
        ServerProcess.start(data, List.of("env", "-u", "AWS_ACCESS_KEY_ID"), environment)) {
      // Loading the SDK on a busy machine can outlast a command's wait for the first listing.
      Workloads.await(
          "the store has been tried",
          () -> !server.shell("backup:list").contains("still reading the backup store"));
      String failure = server.shell("backup:list");
      assertTrue(failure.startsWith("1\n") && failure.contains(token.toString()), failure);
      Files.writeString(token, "pod");
      server.command("backup:list");
      assertEquals(Set.of("session-of-pod"), sessions);
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    String body = "<ListBucketResult/>";
    if (form.contains("Action=AssumeRoleWithWebIdentity")) {
      body =
          CREDENTIALS.formatted(
              form.replaceFirst(".*WebIdentityToken=(\\w+).*", "$1"),
              Instant.now().plusSeconds(3_600));
    } else {
      sessions.add("" + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token"));
    }
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }
}
