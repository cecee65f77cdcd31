package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Serves requests from the container image, arranged as in the examples. */
@Tag("interop")
@Tag("RUN-2")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ContainerIT {
  private static final String SECRET = "a-supplied-secret-key";

  /**
   * Creates the Kubernetes example's volumes and a ConfigMap, with the owners, modes and links of
   * the kubelet's.
   */
  private static final String VOLUMES =
      """
      mkdir -p a b c etc/..1 secrets
      echo slowRequestMillis=5000 > etc/..1/stillpoint.cfg
      ln -s ..1 etc/..data
      for file in etc/..1/*; do ln -s ..data/${file##*/} etc; done
      echo APP > secrets/access-key-id
      echo %s > secrets/secret-access-key
      echo a-master-key-of-at-least-32-characters > secrets/master-key
      echo password > secrets/db-password
      chgrp -R 10001 a b c etc secrets
      chmod 2775 a b c && chmod 2777 etc && chmod 440 secrets/*
      """
          .formatted(SECRET);

  @TempDir private static Path folder;
  private static Image image;

  private final List<Container> containers = new ArrayList<>();

  private static final class Container {
    private final Path output = Files.createTempFile(folder, "server", null);
    private final int port = ServerProcess.freePort();
    private final List<String> options = new ArrayList<>();
    private final Process process;

    Container(String options, String... command) throws Exception {
      // The server treats this spelling of the loopback address as any other address.
      String network =
          "-e STILLPOINT_HOST=::ffff:127.0.0.1 -e STILLPOINT_PORT=%d -e STILLPOINT_ADMIN_HOST=127.0.0.1 -e STILLPOINT_ADMIN_PORT=%d "
              .formatted(port, ServerProcess.freePort());
      this.options.addAll(List.of((network + options).strip().split("\\s+")));
      process = image.start(output, this.options, command);
    }

    DynamoDbClient client(String secret) throws Exception {
      while (!Files.readString(output).contains("serves DynamoDB requests")) {
        assertFalse(process.waitFor(100, TimeUnit.MILLISECONDS), Files.readString(output));
      }
      return DynamoDbClient.builder()
          .endpointOverride(URI.create("http://127.0.0.1:" + port))
          .region(Region.US_EAST_1)
          .credentialsProvider(() -> AwsBasicCredentials.create("APP", secret))
          .build();
    }

    ProcessHandle java() {
      return process
          .descendants()
          .filter(each -> each.info().command().orElse("").endsWith("/opt/java/bin/java"))
          .findFirst()
          .orElseThrow();
    }

    String terminate() throws Exception {
      java().destroy();
      return Image.await(process, output);
    }
  }

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void build() throws Exception {
    image = new Image(folder);
  }

  @AfterEach
  void kill() {
    containers.forEach(each -> each.process.descendants().forEach(ProcessHandle::destroyForcibly));
  }

  private Container start(String options, String... command) throws Exception {
    Container container = new Container(options, command);
    containers.add(container);
    return container;
  }

  /** The build's step {@code cache-classes} starts a server, and sends it requests. */
  @Test
  @Tag("DEV-4")
  void buildsFromCheckout() throws Exception {
    assertTrue(image.buildFromCheckout().contains(" on Java 25"));
  }

  @Test
  void servesTestsWithAnyCredentials() throws Exception {
    assertEquals(
        "{\"8000/tcp\":{},\"9800/tcp\":{}}", image.config().get("ExposedPorts").toString());
    String check = image.config().at("/Healthcheck/Test/1").asText();
    Container server = start("", "stillpoint", "--in-memory", "--no-auth", "--instant-tables");
    try (DynamoDbClient client = server.client("any")) {
      assertEquals(List.of(), client.listTables().tableNames());
    }
    assertEquals(10001, Files.getAttribute(Path.of("/proc/" + server.java().pid()), "unix:uid"));
    image.run(server.options, "sh", "-c", check);
    assertTrue(server.terminate().contains("AUTHENTICATION IS OFF"));
    assertThrows(AssertionError.class, () -> image.run(server.options, "sh", "-c", check));
  }

  @Test
  @SuppressWarnings("unchecked") // The SDK's varargs of builders.
  void runsLikeTheKubernetesExample() throws Exception {
    image.shell(VOLUMES);
    String database = TestServer.createDatabase();
    Container first = startPod("a", 10001, database);
    // A user without a name, as on OpenShift.
    Container second = startPod("b", 54321, database);
    Map<String, AttributeValue> item = Map.of("k", AttributeValue.fromS("Nina Simone"));
    try (DynamoDbClient a = first.client(SECRET);
        DynamoDbClient b = second.client(SECRET);
        DynamoDbClient stranger = first.client("another")) {
      a.createTable(table ->
          table
              .tableName("Music")
              .billingMode("PAY_PER_REQUEST")
              .attributeDefinitions(key -> key.attributeName("k").attributeType("S"))
              .keySchema(key -> key.attributeName("k").keyType("HASH")));
      a.waiter()
          .waitUntilTableExists(
              table -> table.tableName("Music"),
              wait -> wait.backoffStrategyV2(attempt -> Duration.ofMillis(500)).maxAttempts(200));
      a.putItem(put -> put.tableName("Music").item(item));
      assertEquals(item, b.getItem(get -> get.tableName("Music").key(item)).item());
      assertEquals("InvalidSignatureException", outcome(stranger));
      image.run(first.options, "sh", "-c", "! touch etc/new && stillpoint key:revoke APP");
      Waits.until("the key is revoked", () -> outcome(b).equals("UnrecognizedClientException"));
    }
    assertFalse((first.terminate() + second.terminate()).contains(SECRET));

    // What the kubelet does when it mounts a volume again.
    image.shell(
        "test -f a/data/state.json -a -f b/data/state.json && chmod -R g+rwX a && find a -type d -exec chmod g+s {} +");
    for (Container pod : List.of(startPod("a", 10001, database), startPod("c", 10001, database))) {
      try (DynamoDbClient client = pod.client(SECRET)) {
        assertEquals("UnrecognizedClientException", outcome(client));
      }
      assertTrue(pod.terminate().contains("stays revoked"));
    }
  }

  private Container startPod(String volume, int user, String database) throws Exception {
    String options =
        """
        --user %d:10001 -v %s/%s:/var/lib/stillpoint
        -v %2$s/etc:/var/lib/stillpoint/etc:ro -v %2$s/secrets:/etc/stillpoint:ro
        -e STILLPOINT_DATABASE=postgres://postgres@127.0.0.1:%d/%s
        -e STILLPOINT_DATABASE_PASSWORD=file:/etc/stillpoint/db-password
        -e STILLPOINT_MASTER_KEY=file:/etc/stillpoint/master-key
        -e STILLPOINT_ACCESS_KEY_ID_FILE=/etc/stillpoint/access-key-id
        -e STILLPOINT_SECRET_ACCESS_KEY_FILE=/etc/stillpoint/secret-access-key
        """
            .formatted(user, folder, volume, TestServer.port(), database);
    return start(options, "stillpoint", "--log-format", "json");
  }

  private static String outcome(DynamoDbClient client) {
    try {
      client.listTables();
      return "OK";
    } catch (DynamoDbException e) {
      return e.awsErrorDetails().errorCode();
    }
  }
}
