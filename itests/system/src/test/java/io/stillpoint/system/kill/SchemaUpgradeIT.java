package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.UrlServers.nameOf;
import static io.stillpoint.system.kill.UrlServers.query;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brings a PostgreSQL bundle with one more migration to a deployment, in each possible way. */
@Tag("RT-14")
class SchemaUpgradeIT {
  private static final String CONFIRM = "backend:update postgres --upgrade-schema";
  private static final String TABLE = "items";

  @TempDir static Path buildFolder;
  private static Build raised;

  @TempDir Path folder;
  private final UrlServers servers = new UrlServers();
  private final String home = servers.newDatabase();
  private ServerProcess old;

  @BeforeAll
  static void deriveBuild() throws Exception {
    raised = Build.current().deriveNext(buildFolder);
    raised.raiseSchema();
  }

  @BeforeEach
  void start() throws Exception {
    old = servers.start(folder.resolve("old"), home);
    AppendingLoad.createTable(old, TABLE);
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void newArchiveLeavesTheHomeUntouchedUntilConfirmed() throws Exception {
    old.stop();
    String before = contents(home);
    ServerProcess upgraded = servers.add(folder.resolve("new"), home).use(raised);
    upgraded.startUntil(CONFIRM);
    assertEquals(before, contents(home));

    old.start();
    assertServes(old);
    upgraded.awaitOutput("backend:list", "older servers still use");
    old.stop();
    assertFalse(isUpgraded(home));

    upgraded.command(CONFIRM);
    upgraded.awaitOutput("(  endpoint  )");
    assertTrue(isUpgraded(home));
    assertServes(upgraded);
  }

  @Test
  @Tag("slow")
  void confirmationCoversNeitherALaterRestoreNorOneInAdvance() throws Exception {
    old.stop();
    old.use(raised).startUntil(CONFIRM);
    confirm(old, home);
    assertContains(old.shell(CONFIRM), "No database waits");

    undoUpgrade(home);
    assertRefuses(old, home);
    confirm(old, home);
    assertServes(old);
  }

  @Test
  @Tag("slow")
  void rolloutConfirmsOnlyWhileItRuns() throws Exception {
    String update = "backend:update " + raised.postgresJar();
    assertContains(old.shell(update), "--upgrade-schema");
    assertFalse(isUpgraded(home));
    old.command("setting:set rollout.startMillis=20000");
    old.command(update + " --upgrade-schema");
    assertTrue(isUpgraded(home));

    undoUpgrade(home);
    assertRefuses(old, home);
  }

  @Test
  @Tag("slow")
  void updateIsRejectedUntilTheOtherServersHaveStopped() throws Exception {
    old.command("setting:set rollout.startMillis=20000");
    ServerProcess peer = servers.start(folder.resolve("peer"), home);
    String update = "backend:update --upgrade-schema " + raised.postgresJar();
    assertContains(old.shell(update), "Stop the other servers");
    assertContains(old.shell(update + " --local"), "Stop the other servers");
    assertFalse(isUpgraded(home));

    peer.stop();
    // The load keeps sessions of the old version open until the update.
    try (AppendingLoad load = new AppendingLoad(old, TABLE)) {
      load.awaitService();
      old.command(update);
      load.awaitService();
    }
    assertTrue(isUpgraded(home));
  }

  @Test
  @Tag("slow")
  void repeatedUpdateCompletesAnUpgradeThatALeftoverSessionHasHalted() throws Exception {
    String update = "backend:update --upgrade-schema " + raised.postgresJar();
    try (Connection leftover = TestServer.connect(nameOf(home));
        Statement statement = leftover.createStatement()) {
      statement.execute("SELECT pg_advisory_lock_shared(x'53745055'::int, hashtext('stillpoint'))");
      assertContains(old.shell(update), "older servers still use");
    }
    assertRefuses(old, home);
    confirm(old, home);
    old.awaitOutput("job:list", "run the same update there again");

    old.command(update);
    assertFalse(old.shell("health:check").contains("halted"));
    assertServes(old);
  }

  @Test
  @Tag("slow")
  void pinDoesNotConfirm() throws Exception {
    old.stop();
    old.startUntil(CONFIRM, "--pin=" + raised.postgresJar());
    assertFalse(isUpgraded(home));
    confirm(old, home);
  }

  @Test
  @Tag("slow")
  void deployedJarDoesNotConfirm() throws Exception {
    old.stop();
    Files.copy(raised.postgresJar(), old.data().resolve("deploy/postgres.jar"));
    old.startUntil(CONFIRM);
    assertFalse(isUpgraded(home));
    confirm(old, home);
  }

  @Test
  @Tag("slow")
  void otherInstancesWaitForConfirmationToo() throws Exception {
    String declared = servers.newDatabase();
    String added = servers.newDatabase();
    old.command("instance:add declared " + settings(declared));
    old.command("instance:test added " + settings(added));
    old.stop();

    // A new server learns of the other instances only from the upgraded home.
    ServerProcess upgraded = servers.add(folder.resolve("new"), home).use(raised);
    upgraded.startUntil(CONFIRM);
    upgraded.command(CONFIRM);
    upgraded.awaitOutput("(  endpoint  )");
    assertRefuses(upgraded, declared);
    confirm(upgraded, declared);

    String before = contents(added);
    String add = "instance:add added " + settings(added);
    assertContains(upgraded.shell(add), CONFIRM);
    assertEquals(before, contents(added));
    upgraded.command(CONFIRM);
    upgraded.command(add);
    assertTrue(isUpgraded(added));
  }

  @Test
  @Tag("slow")
  void serverThatTheUpgradedHomeLocksOutJoinsWithAPin() throws Exception {
    old.command("setting:set rollout.startMillis=20000");
    old.command("backend:update --upgrade-schema " + raised.postgresJar());
    ServerProcess late = servers.add(folder.resolve("late"), home);
    assertThrows(AssertionError.class, late::start);
    assertContains(late.output(), "--pin");

    late.startUntil("  endpoint  ", "--pin=" + raised.postgresJar());
    late.command("backend:update postgres --unpin");
    assertServes(late);
  }

  private static void assertRefuses(ServerProcess server, String url) throws Exception {
    server.awaitOutput("backend:list", nameOf(url) + "\\b.*" + CONFIRM);
    assertFalse(isUpgraded(url));
  }

  private static void confirm(ServerProcess server, String url) throws Exception {
    assertContains(server.command(CONFIRM), nameOf(url));
    Workloads.await("the migration", () -> isUpgraded(url));
    server.awaitOutput("backend:list", "(?s)\\A(?!.*CONNECTING).*SERVING");
  }

  private static void assertServes(ServerProcess server) {
    try (AppendingLoad load = new AppendingLoad(server, TABLE)) {
      load.awaitService();
    }
  }

  private static void assertContains(String output, String text) {
    assertTrue(output.contains(text), output);
  }

  /** Does to the schema and the sessions what the restore of a backup would. */
  private static void undoUpgrade(String url) throws IOException {
    TestServer.execute(
        nameOf(url),
        "DROP TABLE stillpoint.%s; DELETE FROM stillpoint.migrations WHERE version = %d"
            .formatted(Build.ADDED_TABLE, raised.schema()));
    TestServer.endSessions(nameOf(url));
  }

  private static boolean isUpgraded(String url) throws SQLException {
    return query(url, "SELECT to_regclass('stillpoint." + Build.ADDED_TABLE + "')") != null;
  }

  /** Returns a digest of all tables and their rows. */
  private static String contents(String url) throws SQLException {
    return query(url, "SELECT md5(schema_to_xml('stillpoint', true, false, '')::text)");
  }

  private static String settings(String url) {
    return "--backend postgres user=postgres sslMode=disable port=%d database=%s"
        .formatted(TestServer.port(), nameOf(url));
  }
}
