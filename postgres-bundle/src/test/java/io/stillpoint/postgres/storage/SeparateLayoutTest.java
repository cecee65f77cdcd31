package io.stillpoint.postgres.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Epoch;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.Patience;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.support.drop.WakeReason;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A catalog in a database of its own: what is left between the commits of a call is settled. */
class SeparateLayoutTest {
  private static final String ACCOUNT = "000000000000";
  private static final String SPARED =
      "[DROP-3/spared] a table of a higher revision is not the one that was deleted";

  private final String catalog = TestServer.createDatabase();
  private final String data = TestServer.createDatabase();
  private Started started;

  @BeforeEach
  void start() {
    started = Started.serving(settings(catalog, data), StepListener.NONE);
  }

  @AfterEach
  void close() {
    started.close();
    TestServer.dropDatabase(catalog);
    TestServer.dropDatabase(data);
  }

  private static Settings settings(String catalog, String data) {
    return Settings.of("test", TestServer.address(data)).withCatalog(TestServer.address(catalog));
  }

  private static Deadline soon() {
    return Deadline.after(Patience.usual());
  }

  private StorageEngine storage() {
    return started.instance.storage();
  }

  private static NewTable newTable(String name) {
    return new NewTable(TableId.random(), ACCOUNT, name, Spaces.FIXED, Bytes.utf8("v1"));
  }

  private static long count(String database, String what) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + what)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static void setAway(String database, boolean away) {
    TestServer.execute("postgres", "ALTER DATABASE " + database + " ALLOW_CONNECTIONS " + !away);
    if (away) {
      TestServer.endSessions(database);
    }
  }

  private void awaitNone(String database, String what, String promise) throws SQLException {
    Deadline deadline = soon();
    while (count(database, what) > 0) {
      if (deadline.hasPassed()) {
        throw new AssertionError(promise + "; seen: " + started.instance.poller().state());
      }
    }
  }

  private void wake() {
    started.instance.poller().wake(WakeReason.SNAPSHOT_CLOSED);
  }

  private long passes() {
    return started.instance.poller().state().passes();
  }

  private void awaitPassAfter(long passes) {
    Deadline deadline = soon();
    while (passes() == passes) {
      assertFalse(deadline.hasPassed(), "the poller has come to the end of its pass");
    }
  }

  /** Who remembers elsewhere what it has written there begins anew. */
  @Test
  @Tag("COORD-7")
  void theIncarnationIsAnotherOnceTheDataAloneWentBack() {
    Epoch before = started.instance.coordination().epoch(soon());
    // As a server raises it that finds another database there than it had.
    TestServer.execute(
        data, "UPDATE stillpoint.recovery_epoch SET number = number + 1, incarnation = 'next'");
    Epoch after = started.instance.coordination().epoch(soon());
    assertNotEquals(
        before.incarnation(),
        after.incarnation(),
        "[COORD-7/data] what was written to the data may be lost");
    assertEquals(before.number(), after.number(), "the catalog's tokens stay");
  }

  /** A definition that is pending, as a server leaves it that ends after the first commit. */
  private void leavePending(StoredTable table, String document) {
    TestServer.execute(
        catalog,
        "INSERT INTO stillpoint.pending SELECT id, revision + 1, spaces, '"
            + document
            + "'::bytea FROM stillpoint.tables WHERE id = '"
            + table.id()
            + "'");
  }

  @Test
  @Tag("DDB-5")
  void aChangeThatReachedTheDataIsTheDefinitionForEverybody() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    leavePending(table, "v2");
    assertEquals(Optional.of(table), storage().describe(table.id(), soon()));
    TestServer.execute(data, "UPDATE stillpoint.fence SET revision = revision + 1");
    StoredTable changed = storage().describe(table.id(), soon()).orElseThrow();
    assertEquals(Bytes.utf8("v2"), changed.document(), "[DDB-5/pending] the fence decides");
    assertEquals(table.revision() + 1, changed.revision());
    assertEquals(List.of(changed), storage().tables(soon()));
    assertThrows(
        StaleRevisionException.class,
        () -> storage().delete(table.at(), soon()),
        "[DDB-5/stale] a deletion that was decided before it is stale");
    assertThrows(
        StaleRevisionException.class,
        () -> storage().alter(table.id(), table.revision(), Bytes.utf8("v3"), Spaces.FIXED, soon()),
        "[DDB-5/stale] a change of what it replaced is stale");
    StoredTable next =
        storage().alter(table.id(), changed.revision(), Bytes.utf8("v3"), Spaces.FIXED, soon());
    assertEquals(Optional.of(next), storage().describe(table.id(), soon()));
    assertEquals(0, count(catalog, "stillpoint.pending"));
  }

  @Test
  @Tag("DDB-5")
  void aChangeThatDidNotReachTheDataIsEndedByThePoller() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    leavePending(table, "v2");
    wake();
    awaitNone(catalog, "stillpoint.pending", "[DDB-5/ended] a pending change does not stay so");
    assertEquals(Bytes.utf8("v2"), storage().describe(table.id(), soon()).orElseThrow().document());
    assertEquals(1, count(data, "stillpoint.fence WHERE revision = 2"));
  }

  @Test
  @Tag("DDB-5")
  void aChangeIsTakenBackWhileTheDataIsAway() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    setAway(data, true);
    assertThrows(
        TransientException.class,
        () -> storage().alter(table.id(), table.revision(), Bytes.utf8("v2"), Spaces.FIXED, soon()),
        "[DDB-5/away] a change that cannot reach the data surely is not applied");
    assertEquals(0, count(catalog, "stillpoint.pending"), "[DDB-5/taken-back] nor will it ever be");
    assertEquals(Optional.of(table), storage().describe(table.id(), soon()));
    setAway(data, false);
  }

  /** Its COMMIT waits for a standby, say, after its caller has given up on it. */
  @Test
  @Tag("DDB-5")
  void aChangeWhoseCommitIsLateIsNotTakenBackByOthers() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    leavePending(table, "v2");
    try (Connection late = TestServer.connect(data);
        Statement statement = late.createStatement()) {
      late.setAutoCommit(false);
      statement.execute("UPDATE stillpoint.fence SET revision = revision + 1");
      assertThrows(
          TransientException.class,
          () ->
              storage().alter(table.id(), table.revision(), Bytes.utf8("v3"), Spaces.FIXED, soon()),
          "[DDB-5/one-at-a-time] a change waits for the one before it");
      assertThrows(
          TransientException.class,
          () -> storage().delete(table.at(), soon()),
          "[DDB-5/one-at-a-time] and so does a deletion");
      long passes = passes();
      wake();
      awaitPassAfter(passes);
      assertEquals(
          List.of(),
          started.instance.poller().state().deferred(),
          "[DROP-3/live] nothing of a table that is being changed is listed as to be dropped");
      late.commit();
    }
    assertArrived(table);
  }

  /** The change of a table to "v2" came late, and is whole. */
  private void assertArrived(StoredTable table) {
    StoredTable changed = storage().describe(table.id(), soon()).orElseThrow();
    assertEquals(Bytes.utf8("v2"), changed.document(), "[DDB-5/late] it is the definition");
    assertEquals(
        0,
        storage().measure(changed.at(), Spaces.ITEMS, soon()).entries(),
        "[DDB-5/late] and the data is at its revision");
  }

  /** Another server had the row before its owner came back to it, and its COMMIT is late. */
  @Test
  @Tag("DDB-5")
  void aChangeThatOthersWentOnWithIsNotTakenBackByItsOwner() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    // The block's subtransaction writes the row anew, as the other server's transaction does.
    TestServer.execute(
        catalog,
        "CREATE FUNCTION go_on() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
            + " BEGIN UPDATE stillpoint.pending SET revision = revision;"
            + " EXCEPTION WHEN division_by_zero THEN NULL; END; RETURN NULL; END $$");
    TestServer.execute(
        catalog,
        "CREATE TRIGGER others AFTER INSERT ON stillpoint.pending"
            + " FOR EACH ROW EXECUTE FUNCTION go_on()");
    try (Connection late = TestServer.connect(data);
        Statement statement = late.createStatement()) {
      late.setAutoCommit(false);
      statement.execute("UPDATE stillpoint.fence SET revision = revision + 1");
      Deadline deadline = Deadline.after(Duration.ofSeconds(3));
      assertThrows(
          OutcomeUnknownException.class,
          () ->
              storage()
                  .alter(table.id(), table.revision(), Bytes.utf8("v2"), Spaces.FIXED, deadline),
          "[DDB-5/unknown] a change that may reach the data yet is not called undone");
      late.commit();
    }
    assertArrived(table);
  }

  @Test
  @Tag("DDB-5")
  void whoGoesOnWithAChangeTellsItsOwnerEvenIfItFails() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    leavePending(table, "v2");
    TestServer.execute(
        catalog, "CREATE TABLE owner AS SELECT xmin::text AS writer FROM stillpoint.pending");
    setAway(data, true);
    assertThrows(
        TransientException.class,
        () -> storage().alter(table.id(), table.revision(), Bytes.utf8("v3"), Spaces.FIXED, soon()),
        "[DDB-5/one-at-a-time] a change waits for the one before it");
    assertEquals(
        0,
        count(catalog, "stillpoint.pending JOIN owner ON writer = pending.xmin::text"),
        "[DDB-5/told] the row is written anew before the data is tried");
    setAway(data, false);
  }

  /** As a change left it that was taken back before its commit came to its end. */
  @Test
  @Tag("DDB-5")
  void aTableWhoseFenceIsAheadIsMendedByTheNextChange() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    TestServer.execute(data, "UPDATE stillpoint.fence SET revision = revision + 1");
    Set<Integer> spaces = new TreeSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    StoredTable changed =
        storage().alter(table.id(), table.revision(), Bytes.utf8("v2"), spaces, soon());
    assertEquals(
        0,
        storage().measure(changed.at(), Spaces.FIRST_INDEX, soon()).entries(),
        "[DDB-5/mended] the relation of its new index is there");
  }

  @Test
  @Tag("DROP-3")
  void aDeleteWhileTheDataIsAwayIsDeletingAndGoesOn() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    setAway(data, true);
    assertEquals(
        Optional.of(TableState.DELETING),
        storage().delete(table.id(), Deadline.after(Duration.ofSeconds(5))).map(StoredTable::state),
        "[DROP-3/begun] once a delete is committed it is DELETING, and no error");
    assertEquals(
        Optional.of(TableState.DELETING),
        storage().describe(table.id(), soon()).map(StoredTable::state),
        "[DROP-3/row-last] and its row stays until its data is gone");
    setAway(data, false);
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/goes-on] it goes on by itself");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no data is without its row");
  }

  @Test
  @Tag("DROP-3")
  void aDeleteThatEndedBetweenAnyTwoCommitsGoesOnAfterAStart() throws Exception {
    for (boolean dropped : new boolean[] {false, true}) {
      StoredTable table = storage().create(newTable("Music"), soon());
      started.close();
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'DELETING', revision = 2");
      if (dropped) {
        String relations = "stillpoint.t_" + table.id().toString().replace("-", "");
        TestServer.execute(data, "UPDATE stillpoint.fence SET state = 'GONE', spaces = '{}'");
        TestServer.execute(data, "DROP TABLE " + relations + "_items, " + relations + "_other");
      }
      start();
      awaitNone(catalog, "stillpoint.tables", "[DROP-3/restart] it goes on after a start");
      assertEquals(0, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"));
    }
  }

  /** As when a server stalls while another ends the deletion, and a swap brings the table back. */
  @Test
  @Tag("DROP-3")
  void aDeletionThatStalledSparesTheTableThatCameAfterIt() throws Exception {
    StoredTable table = storage().create(newTable("Music"), soon());
    long passes;
    try (Connection other = TestServer.connect(data);
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("SELECT FROM stillpoint.fence FOR UPDATE");
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'DELETING', revision = 2");
      wake();
      LockWaits.await(data, "transactionid", 1, new CompletableFuture<>(), "a drop has begun");
      passes = passes();
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'LIVE', revision = 9");
      statement.execute("UPDATE stillpoint.fence SET revision = 9");
      other.commit();
    }
    awaitPassAfter(passes);
    StoredTable next =
        storage().describe(table.id(), soon()).orElseThrow(() -> new AssertionError(SPARED));
    assertEquals(TableState.LIVE, next.state(), SPARED);
    assertEquals(1, count(data, "stillpoint.fence WHERE state = 'LIVE'"), SPARED);
    assertEquals(2, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"), SPARED);
  }

  /** As when a creation is given up whose COMMIT is under way yet. */
  @Test
  @Tag("DROP-3")
  void relationsThatComeWhileTheirTableIsDeletedGoWithIt() throws Exception {
    StoredTable unused = storage().create(newTable("Music"), soon());
    try (Connection late = TestServer.connect(data);
        Statement statement = late.createStatement()) {
      statement.execute("CREATE TEMP TABLE late AS SELECT * FROM stillpoint.fence");
      statement.execute("DELETE FROM stillpoint.fence");
      late.setAutoCommit(false);
      statement.execute("INSERT INTO stillpoint.fence SELECT * FROM late");
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'DELETING'");
      wake();
      LockWaits.await(data, "transactionid", 1, new CompletableFuture<>(), "a drop has begun");
      late.commit();
    }
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/goes-on] the deletion comes to its end");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] what came late is dropped too");
  }

  @Test
  @Tag("DDB-1")
  void aCreationWhoseCatalogGoesAwayMidwayIsUnknownAndCanBeRepeated() throws Exception {
    NewTable wanted = newTable("Music");
    CompletableFuture<StoredTable> creating;
    try (Connection other = TestServer.connect(data);
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE stillpoint.fence");
      creating = CompletableFuture.supplyAsync(() -> storage().create(wanted, soon()));
      LockWaits.await(data, "relation", 1, creating, "the creation has come to the data");
      setAway(catalog, true);
    }
    ExecutionException failure =
        assertThrows(
            ExecutionException.class,
            () -> creating.get(Patience.usual().toSeconds(), TimeUnit.SECONDS));
    assertInstanceOf(
        OutcomeUnknownException.class,
        failure.getCause(),
        "[DDB-1/unknown] a creation that has reached the data is not called undone");
    setAway(catalog, false);
    StoredTable created = createWhenServing(wanted);
    assertEquals(Optional.of(created), storage().describe(wanted.id(), soon()));
  }

  private StoredTable createWhenServing(NewTable wanted) {
    Deadline deadline = soon();
    while (true) {
      try {
        return storage().create(wanted, soon());
      } catch (TransientException e) {
        assertFalse(deadline.hasPassed(), e::getMessage);
      }
    }
  }

  @Test
  @Tag("DDB-1")
  void aCreationThatWasCutOffIsNoTableUntilItIsRepeated() throws Exception {
    NewTable wanted = newTable("Music");
    StoredTable created = storage().create(wanted, soon());
    TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'CREATING'");
    assertEquals(Optional.empty(), storage().describe(created.id(), soon()));
    assertEquals(List.of(), storage().tables(soon()));
    assertThrows(TableInUseException.class, () -> storage().create(newTable("Music"), soon()));
    assertEquals(created, storage().create(wanted, soon()));
    assertEquals(Optional.of(created), storage().describe(created.id(), soon()));
  }

  /** A swap names another first revision each time. */
  @Test
  @Tag("DDB-1")
  void aCreationThatWasCutOffGoesOnWhateverRevisionTheNextOneNames() throws Exception {
    NewTable wanted = newTable("Music");
    StoredTable created = storage().create(wanted, soon());
    NewTable again =
        new NewTable(wanted.id(), ACCOUNT, "Music", wanted.spaces(), wanted.document(), 7);
    for (boolean made : new boolean[] {true, false}) {
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'CREATING'");
      if (!made) {
        String relations = "stillpoint.t_" + created.id().toString().replace("-", "");
        TestServer.execute(data, "DELETE FROM stillpoint.fence");
        TestServer.execute(data, "DROP TABLE " + relations + "_items, " + relations + "_other");
      }
      assertEquals(created, storage().create(again, soon()), "[DDB-1/goes-on] it is the same one");
      assertEquals(
          0,
          storage().measure(created.at(), Spaces.ITEMS, soon()).entries(),
          "[DDB-1/goes-on] and its data is at the same revision");
    }
  }

  @Test
  @Tag("DDB-1")
  void aCreationWhileTheDataIsAwayLeavesNothing() throws Exception {
    setAway(data, true);
    assertThrows(
        TransientException.class,
        () -> storage().create(newTable("Music"), Deadline.after(Duration.ofSeconds(2))));
    assertThrows(
        TransientException.class,
        () -> storage().create(newTable("Music"), Deadline.after(Duration.ofSeconds(2))),
        "[DDB-1/given-up] a creation that was given up does not keep the name from the next try");
    setAway(data, false);
    awaitNone(
        catalog,
        "stillpoint.tables",
        "[DDB-1/given-up] a creation that was given up leaves no row");
    assertEquals(0, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"));
    StoredTable unused = createWhenServing(newTable("Music"));
  }

  /** As when a server stalls, another goes on with its creation, and the first one wakes up. */
  @Test
  @Tag("DROP-3")
  void aCreationThatOthersWentOnWithIsNotForgottenByWhoGivesItUp() throws Exception {
    NewTable wanted = newTable("Music");
    CompletableFuture<StoredTable> next;
    try (Connection other = TestServer.connect(data);
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE stillpoint.fence");
      CompletableFuture<StoredTable> first =
          CompletableFuture.supplyAsync(
              () -> storage().create(wanted, Deadline.after(Duration.ofSeconds(5))));
      LockWaits.await(data, "relation", 1, first, "the creation has come to the data");
      next = CompletableFuture.supplyAsync(() -> storage().create(wanted, soon()));
      LockWaits.await(data, "relation", 2, next, "another goes on with it");
      assertThrows(
          ExecutionException.class,
          () -> first.get(Patience.usual().toSeconds(), TimeUnit.SECONDS));
      assertEquals(
          1,
          count(catalog, "stillpoint.tables WHERE state = 'DELETING'"),
          "[DROP-3/row-last] the row stays for what the other may make yet");
    }
    assertThrows(
        ExecutionException.class, () -> next.get(Patience.usual().toSeconds(), TimeUnit.SECONDS));
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/goes-on] the deletion comes to its end");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no data is without its row");
  }

  @Test
  @Tag("DDB-1")
  void anIdIsNeverUsedAgain() throws Exception {
    NewTable wanted = newTable("Music");
    StoredTable created = storage().create(wanted, soon());
    assertEquals(Optional.empty(), storage().delete(created.id(), soon()));
    assertThrows(TableInUseException.class, () -> storage().create(wanted, soon()));
    assertEquals(0, count(catalog, "stillpoint.tables"));
  }

  @Test
  @Tag("OPS-5")
  void databasesThatDoNotBelongTogetherAreRefused() {
    String other = TestServer.createDatabase();
    try {
      requireRefused(settings(other, data), "of another catalog");
      requireRefused(settings(data, catalog), "but not as the catalog half");
      requireRefused(
          Settings.of("test", TestServer.address(data)), "is the data half of an instance");
      requireRefused(
          Settings.of("test", TestServer.address(catalog)), "is the catalog half of an instance");
    } finally {
      TestServer.dropDatabase(other);
    }
  }

  private static void requireRefused(Settings settings, String why) {
    try (Started refused = Started.begin(settings)) {
      String reason = refused.await(InstanceStatus.FAILED);
      assertTrue(reason.contains(why), reason);
    }
  }
}
