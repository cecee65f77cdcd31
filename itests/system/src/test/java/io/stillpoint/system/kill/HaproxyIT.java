package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.Pem;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Replaces servers behind HAProxy, with TLS and the default drain. A new server must first fetch
 * the access key, and the declaration of the table's instance.
 */
@Tag("interop")
@Tag("HA-5")
class HaproxyIT {
  private static final int THREADS_PER_MODE = 3;

  @TempDir Path folder;
  private final UrlServers servers = new UrlServers();
  private Pem identity;
  private AwsBasicCredentials key;
  private ServerProcess a;
  private ServerProcess b;

  @BeforeEach
  void start() throws Exception {
    identity = Pem.generate(folder, "localhost", "-1d", 365);
    Files.writeString(folder.resolve("ca.crt"), identity.certificate());
    Files.writeString(folder.resolve("site.pem"), identity.certificate() + identity.key());
    Files.writeString(folder.resolve("tls.key"), identity.key());
    Map<String, String> environment =
        Map.of(
            "STILLPOINT_DATABASE",
            servers.newDatabase(),
            "STILLPOINT_MASTER_KEY",
            "env:KEY",
            "KEY",
            "m".repeat(64),
            "STILLPOINT_DRAIN",
            "");
    a = servers.start(newFolder("a"), environment);
    a.command(
        "instance:add other --backend postgres user=postgres sslMode=disable port=%d database=%s"
            .formatted(
                TestServer.port(), URI.create(servers.newDatabase()).getPath().substring(1)));
    a.command("setting:set place." + CountingLoad.TABLE + "=other");
    var created = AdminClient.parse(a.command("key:create admin --json"));
    key =
        AwsBasicCredentials.create(
            created.get("accessKeyId").asText(), created.get("secretAccessKey").asText());
    try (DynamoDbClient sdk = connect(URI.create("https://localhost:" + a.endpoint().getPort()))) {
      CountingLoad.createTable(sdk);
    }
    b = servers.start(newFolder("b"), environment);
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void replacesEachServerWithoutClientError() throws Exception {
    try (Haproxy balancer = new Haproxy(folder, a, b);
        DynamoDbClient idle = connect(balancer.endpoint(Haproxy.Mode.TCP))) {
      balancer.awaitUp("a");
      balancer.awaitUp("b");
      idle.listTables();
      List<DynamoDbClient> busy =
          List.of(
              connect(balancer.endpoint(Haproxy.Mode.TCP)),
              connect(balancer.endpoint(Haproxy.Mode.HTTP)));
      try (CountingLoad load = new CountingLoad(busy, THREADS_PER_MODE)) {
        load.awaitProgress();
        for (var server : List.of(Map.entry("a", a), Map.entry("b", b))) {
          assertEquals(0, server.getValue().stop());
          // This client's pooled connection was unused during the drain.
          assertEquals(List.of(CountingLoad.TABLE), idle.listTables().tableNames());
          server.getValue().startOn(newFolder("new-" + server.getKey()));
          balancer.awaitUp(server.getKey());
          load.awaitProgress();
        }
      }
    }
  }

  /** Returns a data folder with nothing but the endpoint's TLS settings. */
  private Path newFolder(String name) throws Exception {
    Path etc = Files.createDirectories(folder.resolve(name).resolve("etc"));
    Files.write(
        etc.resolve("io.stillpoint.http.cfg"),
        List.of(
            "tlsCertificate=" + folder.resolve("ca.crt"), "tlsKey=" + folder.resolve("tls.key")));
    return etc.getParent();
  }

  private DynamoDbClient connect(URI endpoint) throws Exception {
    TrustManager[] trust = identity.trustManagers();
    return DynamoDbClient.builder()
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> key)
        .httpClientBuilder(
            Apache5HttpClient.builder()
                .connectionTimeout(Workloads.TIMEOUT)
                .tlsTrustManagersProvider(() -> trust))
        .overrideConfiguration(client -> client.retryStrategy(DefaultRetryStrategy.doNotRetry()))
        .build();
  }
}
