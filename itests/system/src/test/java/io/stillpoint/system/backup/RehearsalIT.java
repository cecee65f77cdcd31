package io.stillpoint.system.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.s3.S3TestServer;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Rehearses a recovery from the encrypted bucket of a deployment that is running. */
@Tag("BKP-14")
class RehearsalIT {
  private static final String STORE = "s3://" + S3TestServer.BUCKET + "/store";

  @TempDir Path folder;

  /** What the rehearsal has sent to S3. */
  private final StringBuffer sent = new StringBuffer();

  @Test
  void onlyReadsTheBucket() throws Exception {
    try (S3TestServer s3 = new S3TestServer(folder);
        ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Threads.start("relay", () -> relay(relay, s3.endpoint().getPort()));
      Path key = Files.writeString(folder.resolve("backup.key"), "k".repeat(32));
      List<String> secrets =
          List.of(
              "store.accessKey=" + S3TestServer.ACCESS_KEY,
              "store.secretKey=" + s3.secretReference(),
              "store.encryptionKey=file:" + key);
      List<String> settings = new ArrayList<>(secrets);
      settings.addAll(List.of("store=" + STORE, "store.endpoint=" + s3.endpoint()));
      String source =
          " --source %s --source-setting store.endpoint=http://127.0.0.1:%d --source-setting %s"
              .formatted(STORE, relay.getLocalPort(), String.join(" --source-setting ", secrets));

      try (ServerProcess production =
              ServerProcess.start(
                  folder.resolve("production"), Map.of("io.stillpoint.backup.cfg", settings));
          ServerProcess spare = ServerProcess.start(folder.resolve("spare"));
          DynamoDbClient original = SharedServer.client(production.endpoint());
          DynamoDbClient restored = SharedServer.client(spare.endpoint())) {
        new BackupClient(original).createWithEveryType("Music");
        production.command("backup:create", "Music", "--name", "nightly");
        original.updateContinuousBackups(r ->
            r.tableName("Music")
                .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
        Waits.untilRestorable(original, "Music", Instant.EPOCH);
        Path states = folder.resolve("buckets/" + S3TestServer.BUCKET + "/store/deployments");
        Waits.until(
            "production has saved its state",
            () -> Stream.of(states.toFile().list()).anyMatch(name -> name.endsWith(".json.enc")));

        assertTrue(spare.command(("backup:list" + source).split(" ")).contains("nightly"));
        assertTrue(spare.command(("archive:list" + source).split(" ")).contains("Music"));
        for (String restore :
            List.of("nightly Copy", "Music Latest --time latest", "--all --yes")) {
          spare.command(("backup:restore " + restore + source).split(" "));
        }
        for (String table : List.of("Copy", "Latest", "Music")) {
          assertEquals(
              new BackupClient(original).checksums("Music"),
              new BackupClient(restored).checksums(table));
        }
        assertFalse(spare.command("backup:list").contains("nightly"));
      }
    }
    Set<String> methods =
        Pattern.compile("([A-Z]+) /\\S* HTTP/1")
            .matcher(sent)
            .results()
            .map(request -> request.group(1))
            .collect(Collectors.toSet());
    assertEquals(Set.of("GET"), methods);
  }

  private void relay(ServerSocket listener, int port) {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(listener.getInetAddress(), port);
        Threads.start("requests", () -> copy(client, server, sent));
        Threads.start("responses", () -> copy(server, client, new StringBuffer()));
      }
    } catch (IOException e) {
      // The test has closed the listener.
    }
  }

  private static void copy(Socket from, Socket to, StringBuffer record) {
    byte[] buffer = new byte[1 << 16];
    try (to;
        InputStream in = from.getInputStream()) {
      for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
        record.append(new String(buffer, 0, length, ISO_8859_1));
        to.getOutputStream().write(buffer, 0, length);
      }
    } catch (IOException e) {
      // The other direction has closed the connection.
    }
  }
}
