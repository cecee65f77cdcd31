package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens more connections than the server's file descriptor limit allows (DDB-10). */
@Tag("DDB-10")
class FileLimitIT {
  /**
   * Half of it must cover the 110 or so descriptors of an idle server, and rejected connections.
   */
  private static final int FILE_LIMIT = 500;

  private static final Path BACKLOG_LIMIT = Path.of("/proc/sys/net/core/somaxconn");
  private static final byte[] REQUEST =
      "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  @Test
  @Tag("slow")
  void reservesFileDescriptorsForDatabasesAndShell(@TempDir Path data) throws Exception {
    int queue = Integer.parseInt(Files.readAllLines(BACKLOG_LIMIT).get(0));
    assumeTrue(
        queue >= 2 * FILE_LIMIT,
        "not run: the listen backlog is limited to " + queue + " connections");
    List<String> fewFiles = List.of("sh", "-c", "ulimit -n " + FILE_LIMIT + "; exec \"$@\"", "sh");
    List<Socket> clients = new ArrayList<>();
    try (ServerProcess server = ServerProcess.start(data, fewFiles, Map.of())) {
      URI endpoint = server.endpoint();
      // Pause the server so that all connections arrive together. Each excess connection uses a
      // descriptor until it is rejected.
      server.signal("STOP");
      for (int i = 0; i < 2 * FILE_LIMIT; i++) {
        clients.add(new Socket(InetAddress.getLoopbackAddress(), endpoint.getPort()));
      }
      server.signal("CONT");
      for (Socket client : clients.subList(FILE_LIMIT / 2, clients.size())) {
        client.setSoTimeout(10_000);
        assertTrue(client.getInputStream().readAllBytes().length > 0, "refused");
      }
      for (Socket client : clients.subList(0, FILE_LIMIT / 2)) {
        client.setSoTimeout(10_000);
        client.getOutputStream().write(REQUEST);
        assertEquals('H', client.getInputStream().read(), "an accepted connection gets a response");
      }
      String health = server.shell("health:check");
      assertTrue(health.contains("250 of 250"), health);
      assertFalse(health.contains("FAILED"), health);
      String log = Files.readString(data.resolve("log/stillpoint.log"));
      assertFalse(log.contains("Too many open files"), log);
      assertTrue(log.contains("The DynamoDB API listens"), log);
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }
}
