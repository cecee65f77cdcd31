package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How an instance comes to serve, and what it says until then. */
class ConnectingTest {
  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void itServesWhenItsDatabaseComes() {
    String name = "comes_later";
    try (Started started = Started.begin(TestServer.address(name))) {
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("There is no database 'comes_later'"), reason);
      TransientException refusal =
          assertThrows(TransientException.class, () -> started.instance.storage().tables(soon()));
      assertTrue(refusal.getMessage().contains("does not serve"), refusal.getMessage());
      TestServer.execute("postgres", "CREATE DATABASE " + name);
      started.await(InstanceStatus.SERVING);
      assertEquals(List.of(), started.instance.storage().tables(soon()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** A port that takes no connections; the socket is bound and does not listen elsewhere. */
  @Test
  void aServerThatIsAwayIsConnecting() throws IOException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    Address there = TestServer.address("postgres");
    Address away =
        new Address(
            there.host(),
            port,
            there.database(),
            there.user(),
            there.password(),
            there.schema(),
            there.sslMode(),
            there.sslRootCertificate());
    try (Started started = Started.begin(away)) {
      String reason = started.await(InstanceStatus.CONNECTING);
      assertTrue(reason.contains("is not reached"), reason);
    }
  }

  /** What the pool had is gone; the next calls find what is there. */
  @Test
  void itGoesOnWhenEverySessionWasEnded() {
    String name = TestServer.createDatabase();
    try (Started started = Started.serving(TestServer.address(name))) {
      assertEquals(List.of(), started.instance.storage().tables(soon()));
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + name + "'");
      assertEquals(List.of(), started.instance.storage().tables(soon()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  private static Address address(String database, String role, String password) {
    Address there = TestServer.address(database);
    return new Address(
        there.host(),
        there.port(),
        database,
        role,
        SecretReference.parse("password", password),
        there.schema(),
        there.sslMode(),
        there.sslRootCertificate());
  }

  /** The server is there, so "start it" would send whoever reads it the wrong way. */
  @Test
  void aPasswordThatIsMissingIsNoServerThatIsAway() {
    String name = TestServer.createDatabase();
    TestServer.createRole("keyless", "correct horse");
    try (Started started = Started.begin(address(name, "keyless", ""))) {
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("Role 'keyless' cannot log in"), reason);
      assertTrue(reason.contains("check user, password"), reason);
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** The file is read for each connection: mending it is enough. */
  @Test
  @Tag("OPS-5")
  void aPasswordIsReadFromItsFileAndShownNowhere(@TempDir Path folder) throws IOException {
    String name = TestServer.createDatabase();
    TestServer.createRole("locked", "correct horse");
    Path file = folder.resolve("password");
    Files.writeString(file, "battery staple\n");
    try (Started started = Started.begin(address(name, "locked", "file:" + file))) {
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("Role 'locked' cannot log in"), reason);
      assertFalse(reason.contains("battery"), reason);
      Files.writeString(file, "correct horse\n");
      started.await(InstanceStatus.SERVING);
      assertEquals(List.of(), started.instance.storage().tables(soon()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }
}
