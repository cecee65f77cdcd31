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
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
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

/** When a server that joins a database raises its epoch, and what that fences. */
@Tag("COORD-7")
class EpochTest {
  private final String database = TestServer.createDatabase();

  @TempDir Path folder;

  @AfterEach
  void drop() {
    TestServer.dropDatabase(database);
  }

  private static Deadline soon() {
    return Deadline.after(Duration.ofSeconds(20));
  }

  private Started serving(String mark) {
    return Started.serving(TestServer.address(database), folder.resolve(mark));
  }

  private static Epoch epoch(Started started) {
    return started.instance.coordination().epoch(soon());
  }

  private static FencingToken owner(Started started) {
    return assertInstanceOf(
            AcquireResult.Won.class,
            started.instance.coordination().ownership().acquire("r", "x", soon()))
        .token();
  }

  private static RecordResult record(Started started, FencingToken token, String action) {
    return started.instance.coordination().ownership().record(token, action, Bytes.EMPTY, soon());
  }

  @Test
  void whoJoinsOthersLeavesTheEpochAndFencesNobody() {
    try (Started first = serving("first")) {
      FencingToken token = owner(first);
      Epoch before = epoch(first);
      try (Started second = serving("second")) {
        assertEquals(before, epoch(second), "[COORD-7/joined] a server that joins raises nothing");
        assertEquals(RecordResult.RECORDED, record(first, token, "a"));
      }
      try (Started third = serving("third")) {
        assertEquals(before, epoch(third));
      }
    }
  }

  @Test
  void aServerKnowsWhetherThereAreOthers() {
    try (Started first = serving("first")) {
      assertFalse(first.instance.coordination().hasOtherServers(soon()));
      try (Started second = serving("second")) {
        assertTrue(first.instance.coordination().hasOtherServers(soon()));
        assertTrue(second.instance.coordination().hasOtherServers(soon()));
      }
      assertFalse(first.instance.coordination().hasOtherServers(soon()));
    }
  }

  @Test
  void whoJoinsAnotherDatabaseThanItWasRaisesTheEpoch() {
    try (Started first = serving("first")) {
      Epoch before = epoch(first);
      TestServer.execute(database, "UPDATE stillpoint.recovery_epoch SET identity = 'another'");
      try (Started second = serving("second")) {
        assertTrue(
            epoch(second).number() > before.number(),
            "[COORD-7/identity] a database that is not the one it was gets a new epoch");
        assertEquals(epoch(second), epoch(first));
      }
    }
  }

  @Test
  void whoHasAHigherMarkRaisesTheEpochAboveIt() throws Exception {
    try (Started first = serving("first")) {
      Files.writeString(folder.resolve("second"), "epoch 40\n");
      try (Started second = serving("second")) {
        assertEquals(
            41, epoch(second).number(), "[COORD-7/mark] the epoch rises above a server's mark");
        assertEquals(41, epoch(first).number());
      }
      try (Started third = serving("third")) {
        assertEquals(41, epoch(third).number());
        assertEquals("epoch 41\n", Files.readString(folder.resolve("third")), "a mark is advanced");
      }
    }
  }

  @Test
  void aRaiseWaitsForAnActionThatSawTheFormerEpoch() throws Exception {
    try (Started first = serving("first");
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
      LockWaits.await(database, "transactionid", 1, action, "the action waits for the other");
      TestServer.execute(database, "UPDATE stillpoint.recovery_epoch SET identity = 'another'");
      CompletableFuture<Started> second = CompletableFuture.supplyAsync(() -> serving("second"));
      LockWaits.await(
          database,
          "relation",
          1,
          second,
          "[COORD-7/raise-waits] the epoch rises after the actions that saw the former one");
      other.rollback();
      assertEquals(RecordResult.RECORDED, action.get(20, TimeUnit.SECONDS));
      try (Started joined = second.get(20, TimeUnit.SECONDS)) {
        assertEquals(RecordResult.FENCED, record(joined, token, "b"));
      }
    }
  }

  /** The server goes on meanwhile: what it issued before is worth nothing after. */
  @Test
  void aRestoreUnderARunningServerFencesWhatItIssued() {
    String old = database + "old";
    try (Started started = serving("first")) {
      FencingToken token = owner(started);
      Epoch before = epoch(started);
      TestServer.execute("postgres", "ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");
      TestServer.endSessions(database);
      TestServer.execute("postgres", "ALTER DATABASE " + database + " RENAME TO " + old);
      TestServer.execute("postgres", "CREATE DATABASE " + database + " TEMPLATE " + old);
      assertEquals(
          RecordResult.FENCED,
          answered(started, token),
          "[COORD-7/restored-under] a server whose database was restored is fenced");
      assertTrue(epoch(started).number() > before.number());
      TestServer.dropDatabase(old);
    }
  }

  private static RecordResult answered(Started started, FencingToken token) {
    Deadline deadline = soon();
    TransientException last = null;
    while (!deadline.hasPassed()) {
      try {
        return record(started, token, "after the restore");
      } catch (TransientException e) {
        last = e;
      }
    }
    throw new AssertionError("no answer within 20 s", last);
  }

  @Test
  void aDamagedMarkIsNotGuessed() throws Exception {
    Files.writeString(folder.resolve("mark"), "epoch ?\n");
    try (Started started = Started.begin(TestServer.address(database), folder.resolve("mark"))) {
      String reason = started.await(InstanceStatus.FAILED);
      assertTrue(reason.contains("is damaged: write 'epoch N'"), reason);
    }
  }

  @Test
  void aRoleWithoutPrivilegesJoins() {
    String role = "plain_" + database;
    TestServer.execute("postgres", "CREATE ROLE " + role + " LOGIN");
    TestServer.execute("postgres", "ALTER DATABASE " + database + " OWNER TO " + role);
    Address address = TestServer.address(database);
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
    try (Started started = Started.serving(plain, folder.resolve("mark"))) {
      assertEquals(1, epoch(started).number());
    }
  }
}
