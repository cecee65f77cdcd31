package io.stillpoint.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an instance connects, and the status it reports until it serves. */
@Tag("ci")
class ConnectingTest {
  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(10));
  }

  @Test
  void servesOnceDatabaseIsCreated() {
    String name = "comes_later";
    try (RunningInstance running = RunningInstance.start(TestAddresses.of(name))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("There is no database 'comes_later'"), reason);
      TransientException failure =
          assertThrows(
              TransientException.class, () -> running.instance.storage().tables(defaultDeadline()));
      assertTrue(failure.getMessage().contains("is unavailable"), failure.getMessage());
      TestServer.execute("postgres", "CREATE DATABASE " + name);
      running.await(InstanceStatus.SERVING);
      assertEquals(List.of(), running.instance.storage().tables(defaultDeadline()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** Uses a port that was just released, so nothing listens on it. */
  @Test
  void reportsConnectingWhileServerIsUnreachable() throws IOException {
    int port = Ports.free();
    Address base = TestAddresses.of("postgres");
    Address unreachable =
        new Address(
            base.host(),
            port,
            base.database(),
            base.user(),
            base.password(),
            base.schema(),
            base.sslMode(),
            base.sslRootCertificate());
    try (RunningInstance running = RunningInstance.start(unreachable)) {
      String reason = running.await(InstanceStatus.CONNECTING);
      assertTrue(reason.contains("is unreachable"), reason);
    }
  }

  /** The pool must replace all its connections. */
  @Test
  void recoversAfterAllSessionsAreTerminated() {
    String name = TestServer.createDatabase();
    try (RunningInstance running = RunningInstance.serving(TestAddresses.of(name))) {
      assertEquals(List.of(), running.instance.storage().tables(defaultDeadline()));
      TestServer.execute(
          "postgres",
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + name + "'");
      assertEquals(List.of(), running.instance.storage().tables(defaultDeadline()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  private static Address address(String database, String role, String password) {
    Address base = TestAddresses.of(database);
    return new Address(
        base.host(),
        base.port(),
        database,
        role,
        SecretReference.parse("password", password),
        base.schema(),
        base.sslMode(),
        base.sslRootCertificate());
  }

  /** The server is running, so advice to start it would mislead the operator. */
  @Test
  void reportsMissingPasswordAsLoginFailure() {
    String name = TestServer.createDatabase();
    TestServer.createRole("keyless", "correct horse");
    try (RunningInstance running = RunningInstance.start(address(name, "keyless", ""))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("Role 'keyless' cannot log in"), reason);
      assertTrue(reason.contains("check user, password"), reason);
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  /** The file is read for each connection, so correcting it needs no restart. */
  @Test
  @Tag("OPS-5")
  void rereadsPasswordFileWithoutRevealingIt(@TempDir Path folder) throws IOException {
    String name = TestServer.createDatabase();
    TestServer.createRole("locked", "correct horse");
    Path file = folder.resolve("password");
    Files.writeString(file, "battery staple\n");
    try (RunningInstance running = RunningInstance.start(address(name, "locked", "file:" + file))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("Role 'locked' cannot log in"), reason);
      assertFalse(reason.contains("battery"), reason);
      Files.writeString(file, "correct horse\n");
      running.await(InstanceStatus.SERVING);
      assertEquals(List.of(), running.instance.storage().tables(defaultDeadline()));
    } finally {
      TestServer.dropDatabase(name);
    }
  }
}
