package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.database.Address.Host;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.Note;
import io.stillpoint.support.config.SecretReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which host a server uses, with a real primary and a synchronous standby. The tests call
 * {@link Database#checkOutage} in place of the instance's thread. A server is named after its mark.
 */
@Tag("PG-11")
@Tag("DDB-12")
@Tag("ci")
class FailoverTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String WRITES = "SELECT name FROM stillpoint.meta ORDER BY name";

  @TempDir Path folder;
  private final Note confirmation = Note.inMemory();
  private PrimaryMark lastMark;

  private ReplicatedPair pair;
  private RestartableServer first;
  private RestartableServer second;

  @BeforeEach
  void start() throws Exception {
    pair = ReplicatedPair.startSynchronous();
    first = pair.primary();
    second = pair.standby();
    first.query(
        "SET synchronous_commit = remote_apply; CREATE ROLE plain LOGIN;"
            + " GRANT CREATE ON DATABASE postgres TO plain");
  }

  @AfterEach
  void stop() throws Exception {
    pair.close();
  }

  @Test
  void followsPromotionAndNeverReturnsToFormerPrimary() throws Exception {
    try (Database database = open("server", Ports.free(), second.port(), first.port())) {
      write(database, "before");
      first.crash();
      assertThrows(
          TransientException.class,
          () -> read(database),
          "[PG-11/standby] a standby serves no reads");
      assertOutage(database, "is a standby");

      pair.promote();
      await("the new primary serves", () -> database.checkOutage() == null);
      write(database, "later");
      restartWithoutStandby(first);
      second.crash();
      assertThrows(TransientException.class, () -> read(database));
      assertThrows(TransientException.class, () -> write(database, "lost"));
      assertOutage(database, "has only a former primary");

      second.start();
      await("the current primary serves", () -> database.checkOutage() == null);
      write(database, "resumed");
    }
    assertEquals(List.of("before"), first.query(WRITES));
    assertEquals(List.of("before", "later", "resumed"), second.query(WRITES));
  }

  @Test
  @Tag("HA-3")
  void namesNewPrimaryAndWarnsWhileFormerOneRuns() throws Exception {
    try (Database database = openBoth("server")) {
      assertEquals("localhost:" + first.port() + " (timeline 1)", database.primary());
      pair.promote();
      await(
          "a warning",
          () ->
              database.checkOutage() == null
                  && database
                      .warnings()
                      .toString()
                      .contains(first.port() + " is a former primary"));
      assertEquals("localhost:" + second.port() + " (timeline 2)", database.primary());
      first.crash();
      await("it ends", () -> database.checkOutage() == null && database.warnings().isEmpty());
    }
  }

  @Test
  void restartedAndNewServersRefuseFormerPrimary() throws Exception {
    openBoth("restarted").close();
    first.crash();
    pair.promote();
    openBoth("restarted").close();
    restartWithoutStandby(first);
    try (Database database = openBoth("witness")) {
      write(database, "later");
    }
    assertEquals(List.of("later"), second.query(WRITES), "[PG-11/latest] the later timeline wins");

    second.crash();
    assertRefused(
        "[PG-11/remembered]",
        "has only a former primary",
        "restarted",
        first.port(),
        second.port());
    assertRefused("[PG-11/new]", "is new to this server", "new", first.port(), second.port());
    assertRefused("[PG-11/one-host]", "run recover", "witness", first.port());

    lastMark.objection().orElseThrow().overrule();
    open("witness", first.port()).close();
  }

  @Test
  @Tag("OPS-25")
  void newServerUsesLonePrimaryOnceConfirmed() throws Exception {
    openBoth("lost").close();
    second.stop();
    assertRefused("[PG-11/blocked]", "clear its", "new", first.port(), second.port());
    assertTrue(lastMark.objection().isEmpty(), "consent would not let it commit");

    first.configure("synchronous_standby_names", "");
    assertRefused("[PG-11/unconfirmed]", "run recover", "new", first.port(), second.port());
    Objection objection = lastMark.objection().orElseThrow();
    assertTrue(objection.risk().orElseThrow().contains(second.port() + " was promoted"));
    objection.overrule();
    openBoth("new").close();
    openBoth("another instance").close();

    first.stop();
    first.start();
    openBoth("new").close();
    assertRefused("[PG-11/expired]", "run recover", "added later", first.port(), second.port());
  }

  @Test
  @Tag("slow")
  void leavesReplacedPrimaryThatKeepsRunning() throws Exception {
    try (Database database = openBoth("server");
        PinnedConnection pinned = database.pin(Deadline.after(TIMEOUT))) {
      pinned.session().begin();
      write(database, "before");
      first.configure("synchronous_standby_names", "");
      pair.promote();
      second.query("INSERT INTO stillpoint.meta VALUES ('elsewhere', '')");

      assertTrue(
          Wait.until(
              Deadline.after(Duration.ofSeconds(20)),
              Duration.ofMillis(100),
              () -> database.checkOutage() == null && read(database) == 2),
          "[PG-11/watched] the server notices the promotion");

      assertThrows(
          SQLException.class,
          () -> pinned.session().execute("SELECT 1"),
          "[PG-11/aborted] connections to the former primary end");
      write(database, "later");
    }
    assertEquals(List.of("before"), first.query(WRITES));
  }

  /** The server has not seen the promotion, and cannot reach the new primary. */
  @Test
  @Tag("slow")
  void refusesPrimaryThatReturnsWithoutItsSynchronousStandby() throws Exception {
    try (Database database = openBoth("server")) {
      read(database);
      first.crash();
      pair.promote();
      second.stop();
      first.start();

      assertThrows(
          TransientException.class,
          () -> read(database),
          "[PG-11/restarted] a restarted primary serves only after the hosts have been compared");
      assertOutage(database, "lacks its synchronous standby");
    }
    assertRefused(
        "[PG-11/unseen]", "lacks its synchronous standby", "server", first.port(), second.port());
  }

  /** A former primary can keep an asynchronous replica, or an archiver of its WAL. */
  @Test
  @Tag("slow")
  void takesNoOtherReplicaForSynchronousStandby() throws Exception {
    openBoth("server").close();
    first.configure("synchronous_standby_names", "FIRST 1 (promoted, \"Other\")");

    assertRefused(
        "[PG-11/asynchronous]",
        "lacks its synchronous standby",
        "server",
        first.port(),
        Ports.free());

    first.configure("synchronous_standby_names", "ANY 1 (promoted, \"WalReceiver\")");
    open("server", first.port(), Ports.free()).close();
  }

  @Test
  @Tag("slow")
  void newServerJoinsOthersWhileHostHangs() throws Exception {
    openBoth("running").close();
    first.crash();
    pair.promote();
    try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Database running = open("running", hanging.getLocalPort(), second.port());
        Database joining = open("new", hanging.getLocalPort(), second.port())) {
      write(joining, "joined");
      assertEquals(1, read(running));
    }
  }

  @Test
  @Tag("slow")
  void neverChoosesAnotherCluster() throws Exception {
    int other = TestServer.port();
    TestServer.execute(
        "postgres",
        "DO $$ BEGIN CREATE ROLE plain LOGIN; EXCEPTION WHEN duplicate_object THEN END $$");
    assertRefused("[PG-11/ambiguous]", "different system identifiers", "new", other, first.port());

    openBoth("server").close();
    try (Database database = open("server", other, first.port())) {
      write(database, "own");
    }
    assertEquals(List.of("own"), first.query(WRITES));
    first.crash();
    assertRefused("[PG-11/system]", "another system identifier", "server", other, first.port());

    Objection objection = lastMark.objection().orElseThrow();
    assertTrue(objection.risk().isEmpty(), "it gives up the previous cluster");
  }

  @Test
  @Tag("slow")
  void refusesTwoPrimariesOnOneTimeline() throws Exception {
    second.stop();
    try (RestartableServer third = second.standby(TestServer.folder())) {
      first.crash();
      third.query("SELECT pg_promote()");
      second.start();
      pair.promote();
      assertRefused("[PG-11/rivals]", "has two primaries", "new", second.port(), third.port());
    }
  }

  /** Without its synchronous standby, a former primary could commit nothing anyway. */
  private static void restartWithoutStandby(RestartableServer server) throws Exception {
    server.start();
    server.configure("synchronous_standby_names", "");
  }

  private Database openBoth(String server) throws DatabaseException {
    return open(server, first.port(), second.port());
  }

  private Database open(String server, int... ports) throws DatabaseException {
    List<Host> hosts = IntStream.of(ports).mapToObj(port -> new Host("localhost", port)).toList();
    Address address =
        new Address(
            hosts,
            "postgres",
            "plain",
            SecretReference.NONE,
            "stillpoint",
            "disable",
            "",
            "",
            SessionLease.DEFAULT);
    lastMark = new PrimaryMark(new Note.InFile(folder.resolve(server)), confirmation, true);
    return Database.open("test", address, 4, null, lastMark, TestDatabases.NO_UPGRADE);
  }

  private void assertRefused(String id, String reason, String server, int... ports) {
    DatabaseException refusal =
        assertThrows(DatabaseException.class, () -> open(server, ports).close(), id);
    assertTrue(refusal.getMessage().contains(reason), id + " " + refusal.getMessage());
    assertTrue(refusal.isUnavailable(), "the instance keeps waiting");
  }

  private static void assertOutage(Database database, String reason) {
    DatabaseException outage = database.checkOutage();
    assertNotNull(outage, reason);
    assertTrue(outage.getMessage().contains(reason), outage::getMessage);
    assertFalse(outage.isSchemaMissing());
  }

  private static void write(Database database, String name) {
    database.writeVoid(
        session -> session.update("INSERT INTO meta VALUES (?, '')", name),
        Deadline.after(TIMEOUT));
  }

  /** Returns the number of writes. */
  private static int read(Database database) {
    return database.read(
        session -> session.find("SELECT count(*) FROM meta", row -> row.getInt(1)).orElseThrow(),
        Deadline.after(TIMEOUT));
  }

  private static void await(String what, BooleanSupplier state) {
    assertTrue(Wait.until(Deadline.after(TIMEOUT), Duration.ofMillis(100), state), what);
  }
}
