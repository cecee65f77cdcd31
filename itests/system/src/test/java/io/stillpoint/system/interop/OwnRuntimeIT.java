package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.fixtures.s3.S3TestServer;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.Pem;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.kill.ServerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the runtime of {@code bin/make-jre} has the modules that the server uses. */
@Tag("interop")
@Tag("DEV-4")
class OwnRuntimeIT {
  @TempDir private Path folder;
  @TempDir private Path data;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void restoresFromS3OnEveryBackendAndServesTls() throws Exception {
    PackedFiles packed = new PackedFiles(folder);
    packed.run(folder, "tar --strip-components=1 -xzf stillpoint-*.tar.gz");
    Pem pem = Pem.generate(folder, "localhost", "-1d", 30);
    // Replaces the checkout's script, which bash receives as $0, with the archive's.
    String start = "exec '%s/bin/stillpoint' --seed '%1$s/seed' \"$@\"".formatted(folder);
    packed.run(folder, "cp -R \"$root\"/sdk/npm/test/seed .");
    String shell = "bin/stillpoint %s --data '" + data + "'";

    try (S3TestServer s3 = new S3TestServer(folder.resolve("s3"))) {
      configure(pem, s3);
      try (ServerProcess server =
          ServerProcess.start(
              data, List.of("bash", "-c", start), packed.environmentWithoutJava())) {
        packed.run(folder, shell.formatted("backup:create Notes --name first"));
        for (String instance : List.of("local", "pg", "mongo", "ring")) {
          server.awaitServing(instance);
          String table = "On-" + instance;
          packed.run(
              folder, shell.formatted("backup:restore first " + table + " --on " + instance));
          String items = scan(server, pem, table);
          assertTrue(items.contains("seeded"), items);
        }
      }
    } finally {
      packed.removeLinks();
    }
  }

  private void configure(Pem pem, S3TestServer s3) throws Exception {
    Path tls = Files.writeString(data.resolve("tls.pem"), pem.certificate() + pem.key());
    write("http", List.of("tlsCertificate=" + tls, "tlsKey=" + tls));
    write(
        "backup",
        List.of(
            "store=s3://" + S3TestServer.BUCKET,
            "store.endpoint=" + s3.endpoint(),
            "store.accessKey=" + S3TestServer.ACCESS_KEY,
            "store.secretKey=" + s3.secretReference()));
    write("sqlite-local", FelixServer.localConfig("path=data/local.db"));
    write("postgres-pg", PostgresServers.instanceConfig(TestServer.createDatabase()));
    write("mongodb-mongo", MongoTestServer.config("mongo", MongoTestServer.createDatabase()));
    write("cassandra-ring", CassandraTestServer.config("ring", CassandraTestServer.newKeyspace()));
  }

  private void write(String name, List<String> settings) throws Exception {
    Path etc = Files.createDirectories(data.resolve("etc"));
    Files.write(etc.resolve("io.stillpoint." + name + ".cfg"), settings);
  }

  private static String scan(ServerProcess server, Pem pem, String table) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://localhost:" + server.endpoint().getPort()))
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810.Scan")
            .POST(HttpRequest.BodyPublishers.ofString("{\"TableName\":\"" + table + "\"}"))
            .build();
    HttpClient client = HttpClient.newBuilder().sslContext(pem.trustingContext()).build();
    return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }
}
