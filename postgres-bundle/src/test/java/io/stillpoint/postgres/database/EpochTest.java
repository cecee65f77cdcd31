package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Ownership.AcquireResult;
import io.stillpoint.api.coordination.Ownership.RecordResult;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.TestAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a joining server raises the recovery epoch, and which tokens that fences. */
@Tag("COORD-7")
@Tag("ci")
class EpochTest {
  private final String database = TestServer.createDatabase();

  @TempDir Path folder;

  @AfterEach
  void drop() {
    TestServer.dropDatabase(database);
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  private RunningInstance serving(String mark) {
    return RunningInstance.serving(TestAddresses.of(database), folder.resolve(mark));
  }

  private static Epoch epoch(RunningInstance running) {
    return running.instance.coordination().epoch(defaultDeadline());
  }

  private static FencingToken owner(RunningInstance running) {
    return assertInstanceOf(
            AcquireResult.Won.class,
            running.instance.coordination().ownership().acquire("r", "x", defaultDeadline()))
        .token();
  }

  private static RecordResult record(RunningInstance running, FencingToken token, String action) {
    return running
        .instance
        .coordination()
        .ownership()
        .record(token, action, Bytes.EMPTY, defaultDeadline());
  }

  @Test
  void keepsEpochWhenJoiningRunningServers() {
    try (RunningInstance first = serving("first")) {
      FencingToken token = owner(first);
      Epoch before = epoch(first);
      try (RunningInstance second = serving("second")) {
        assertEquals(
            before,
            epoch(second),
            "[COORD-7/joined] joining running servers does not raise the epoch");
        assertEquals(RecordResult.RECORDED, record(first, token, "a"));
      }
      try (RunningInstance third = serving("third")) {
        assertEquals(before, epoch(third));
      }
    }
  }

  @Test
  void detectsOtherServers() {
    try (RunningInstance first = serving("first")) {
      assertFalse(first.instance.coordination().hasOtherServers(defaultDeadline()));
      try (RunningInstance second = serving("second")) {
        assertTrue(first.instance.coordination().hasOtherServers(defaultDeadline()));
        assertTrue(second.instance.coordination().hasOtherServers(defaultDeadline()));
      }
      assertFalse(first.instance.coordination().hasOtherServers(defaultDeadline()));
    }
  }

  @Test
  void raisesEpochWhenDatabaseIdentityChanges() {
    try (RunningInstance first = serving("first")) {
      Epoch before = epoch(first);
      TestServer.execute(database, "UPDATE stillpoint.recovery_epoch SET identity = 'another'");
      try (RunningInstance second = serving("second")) {
        assertTrue(
            epoch(second).number() > before.number(),
            "[COORD-7/identity] a changed database identity raises the epoch");
        assertEquals(epoch(second), epoch(first));
      }
    }
  }

  @Test
  void raisesEpochAboveHigherMark() throws Exception {
    try (RunningInstance first = serving("first")) {
      Files.writeString(folder.resolve("second"), "epoch 40\n");
      try (RunningInstance second = serving("second")) {
        assertEquals(
            41, epoch(second).number(), "[COORD-7/mark] the epoch rises above a server's mark");
        assertEquals(41, epoch(first).number());
      }
      try (RunningInstance third = serving("third")) {
        assertEquals(41, epoch(third).number());
        assertEquals(
            "epoch 41\n",
            Files.readString(folder.resolve("third")),
            "the server's mark advances to the stored epoch");
      }
    }
  }

  @Test
  void epochRaiseWaitsForInFlightAction() throws Exception {
    try (RunningInstance first = serving("first");
        Connection other = TestServer.connect(database);
        Statement statement = other.createStatement()) {
      FencingToken token = owner(first);
      other.setAutoCommit(false);
      statement.execute(
          "INSERT INTO stillpoint.owned_actions"
              + " (kind, subject, action, owner, epoch, generation, token, value)"
              + " VALUES ('RESOURCE', 'r', 'a', 'x', 1, 1, 'x', '')");
      CompletableFuture<RecordResult> action =
          CompletableFuture.supplyAsync(() -> record(first, token, "a"));
      LockWaits.await(
          database, "transactionid", 1, action, "the action waits for the other session");
      TestServer.execute(database, "UPDATE stillpoint.recovery_epoch SET identity = 'another'");
      CompletableFuture<RunningInstance> second =
          CompletableFuture.supplyAsync(() -> serving("second"));
      LockWaits.await(
          database,
          "relation",
          1,
          second,
          "[COORD-7/raise-waits] raising the epoch waits for actions that saw the old epoch");
      other.rollback();
      assertEquals(RecordResult.RECORDED, action.get(20, TimeUnit.SECONDS));
      try (RunningInstance joined = second.get(20, TimeUnit.SECONDS)) {
        assertEquals(RecordResult.FENCED, record(joined, token, "b"));
      }
    }
  }

  /** The server keeps running during the restore, and its earlier tokens must become invalid. */
  @Test
  void fencesTokensAfterRestoreUnderRunningServer() {
    String old = database + "old";
    try (RunningInstance running = serving("first")) {
      FencingToken token = owner(running);
      Epoch before = epoch(running);
      TestServer.execute("postgres", "ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");
      TestServer.endSessions(database);
      TestServer.execute("postgres", "ALTER DATABASE " + database + " RENAME TO " + old);
      TestServer.execute("postgres", "CREATE DATABASE " + database + " TEMPLATE " + old);
      assertEquals(
          RecordResult.FENCED,
          recordWithRetry(running, token),
          "[COORD-7/restored-under] a server whose database was restored is fenced");
      assertTrue(epoch(running).number() > before.number());
      TestServer.dropDatabase(old);
    }
  }

  private static RecordResult recordWithRetry(RunningInstance running, FencingToken token) {
    Deadline deadline = defaultDeadline();
    TransientException last = null;
    while (!deadline.hasPassed()) {
      try {
        return record(running, token, "after the restore");
      } catch (TransientException e) {
        last = e;
      }
    }
    throw new AssertionError("the instance did not recover within 20 s", last);
  }

  @Test
  void failsOnCorruptEpochMark() throws Exception {
    Files.writeString(folder.resolve("mark"), "epoch ?\n");
    try (RunningInstance running =
        RunningInstance.start(TestAddresses.of(database), folder.resolve("mark"))) {
      String reason = running.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("recovery epoch is damaged"), reason);
    }
  }

  @Test
  void joinsWithUnprivilegedRole() {
    String role = "plain_" + database;
    TestServer.execute("postgres", "CREATE ROLE " + role + " LOGIN");
    TestServer.execute("postgres", "ALTER DATABASE " + database + " OWNER TO " + role);
    Address address = TestAddresses.of(database);
    Address plain =
        new Address(
            address.host(),
            address.port(),
            address.database(),
            role,
            address.password(),
            address.schema(),
            address.sslMode(),
            address.sslRootCertificate());
    try (RunningInstance running = RunningInstance.serving(plain, folder.resolve("mark"))) {
      assertEquals(1, epoch(running).number());
    }
  }
}
