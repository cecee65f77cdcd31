package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the rarer effects of an administrator's limits and interventions. */
@Tag("HA-3")
@Tag("ci")
class AdministrationTest {
  private static final String WAITERS = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";

  private static RestartableServer server;

  @BeforeAll
  static void start() throws Exception {
    server = RestartableServer.start(TestServer.folder());
    server.query("CREATE ROLE app LOGIN");
    server.query("GRANT CREATE ON DATABASE postgres TO app");
  }

  @AfterEach
  void reset() throws Exception {
    requireStandby("");
    await(() -> server.query("SELECT pid" + WAITERS).isEmpty());
    server.query("ALTER ROLE app RESET ALL; ALTER ROLE app CONNECTION LIMIT -1");
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  /** PostgreSQL reports such a commit as a success, with a warning. */
  @Test
  void doesNotAcknowledgeCommitWhoseWaitForStandbyIsCanceled() throws Exception {
    server.query("ALTER ROLE app SET client_min_messages = error");
    try (Database database = open()) {
      requireStandby("nobody");
      await(() -> database.checkOutage() == null && database.hasStandbys());

      var outcome = CompletableFuture.supplyAsync(() -> write(database));
      await(() -> !server.query("SELECT pg_cancel_backend(pid)" + WAITERS).isEmpty());

      assertInstanceOf(WriteOutcome.Unknown.class, outcome.get(), "[HA-3/canceled]");
    }
  }

  @Test
  void namesMissingStandbyAtStartAndLeavesOneSessionWaiting() throws Exception {
    requireStandby("nobody");
    try (RunningInstance running = RunningInstance.start(address())) {
      await(() -> !server.query("SELECT pid" + WAITERS).isEmpty());
      await(() -> running.await(InstanceStatus.CONNECTING).contains("synchronous standby"));
      assertEquals(1, server.query("SELECT pid" + WAITERS).size());

      requireStandby("");
      running.await(InstanceStatus.SERVING);
    }
  }

  @Test
  void overridesStatementTimeoutOfRole() throws Exception {
    server.query("ALTER ROLE app SET statement_timeout = '20s'");
    try (Database database = open()) {
      assertTrue(isTrue(database, "SELECT current_setting('statement_timeout') = '0'"));
    }
  }

  @Test
  void waitsForPooledConnectionAtConnectionLimit() throws Exception {
    try (Database database = open()) {
      assertTrue(isTrue(database, "SELECT true"));
      server.query("ALTER ROLE app CONNECTION LIMIT 1");

      List<CompletableFuture<Boolean>> reads = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        reads.add(
            CompletableFuture.supplyAsync(
                () -> isTrue(database, "SELECT true FROM pg_sleep(0.7)"),
                task -> Threads.start("reader", task)));
      }

      reads.forEach(read -> assertTrue(read.join()));
    }
  }

  private static Address address() {
    return TestAddresses.of(server.port(), "postgres", "app");
  }

  private static Database open() throws DatabaseException {
    return TestDatabases.open(address(), 4);
  }

  private static boolean isTrue(Database database, String sql) {
    return database.read(session -> session.isTrue(sql), oneMinute());
  }

  private static WriteOutcome<Integer> write(Database database) {
    return database.submitOne(
        session -> session.update("INSERT INTO meta VALUES (gen_random_uuid(), '')"), oneMinute());
  }

  /** Returns once the checkpointer, which tells commits whether to wait, has the setting. */
  private static void requireStandby(String name) throws Exception {
    server.configure("synchronous_standby_names", name);
    await(() -> server.query("SHOW synchronous_standby_names").contains(name));
    server.query("CHECKPOINT; CHECKPOINT");
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    Deadline deadline = oneMinute();
    while (!condition.call()) {
      assertTrue(!deadline.hasPassed() && Wait.pause(Duration.ofMillis(50)), "waited a minute");
    }
  }

  private static Deadline oneMinute() {
    return Deadline.after(Duration.ofMinutes(1));
  }
}
