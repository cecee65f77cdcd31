package io.stillpoint.postgres.catalog;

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
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.TestTimeouts;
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
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests recovery from failures between the commits of a table operation in the separate layout. */
@Tag("ci")
class SeparateLayoutTest {
  private static final String ACCOUNT = "000000000000";
  private static final String SPARED =
      "[DROP-3/spared] a delayed deletion does not affect a table with a higher revision";

  private final String catalog = TestServer.createDatabase();
  private final String data = TestServer.createDatabase();
  private RunningInstance running;

  @BeforeEach
  void start() {
    running = RunningInstance.serving(settings(catalog, data), StepListener.NONE);
  }

  @AfterEach
  void close() {
    running.close();
    TestServer.dropDatabase(catalog);
    TestServer.dropDatabase(data);
  }

  private static Settings settings(String catalog, String data) {
    return Settings.of("test", TestAddresses.of(data)).withCatalog(TestAddresses.of(catalog));
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(TestTimeouts.standard());
  }

  private StorageEngine storage() {
    return running.instance.storage();
  }

  private static NewTable newTable(String name) {
    return new NewTable(TableId.random(), ACCOUNT, name, Spaces.FIXED, Bytes.utf8("v1"));
  }

  private static long count(String database, String from) throws SQLException {
    try (Connection connection = TestServer.connect(database);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT count(*) FROM " + from)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static void setUnavailable(String database, boolean unavailable) {
    TestServer.execute(
        "postgres", "ALTER DATABASE " + database + " ALLOW_CONNECTIONS " + !unavailable);
    if (unavailable) {
      TestServer.endSessions(database);
    }
  }

  private void awaitNone(String database, String from, String message) throws SQLException {
    Deadline deadline = defaultDeadline();
    while (count(database, from) > 0) {
      if (deadline.hasPassed()) {
        throw new AssertionError(message + "; seen: " + running.instance.poller().state());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  private void wake() {
    running.instance.poller().wake(WakeReason.SNAPSHOT_CLOSED);
  }

  private long passes() {
    return running.instance.poller().state().passes();
  }

  private void awaitPassAfter(long passes) {
    Deadline deadline = defaultDeadline();
    while (passes() == passes) {
      assertFalse(deadline.hasPassed(), "the poller finishes its pass");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** A caller that records its progress elsewhere must learn that its writes may have been lost. */
  @Test
  @Tag("COORD-7")
  void changesIncarnationWhenOnlyDataIsRestored() {
    Epoch before = running.instance.coordination().epoch(defaultDeadline());
    // Raise the epoch, as a server does when it detects a restore.
    TestServer.execute(
        data, "UPDATE stillpoint.recovery_epoch SET number = number + 1, incarnation = 'next'");
    Epoch after = running.instance.coordination().epoch(defaultDeadline());
    assertNotEquals(
        before.incarnation(),
        after.incarnation(),
        "[COORD-7/data] restoring the data database changes the incarnation");
    assertEquals(before.number(), after.number(), "the catalog's fencing tokens remain valid");
  }

  /** Inserts a pending definition, as if a server had crashed after the first commit. */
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
  void pendingChangeTakesEffectWithFence() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    leavePending(table, "v2");
    assertEquals(Optional.of(table), storage().describe(table.id(), defaultDeadline()));
    TestServer.execute(data, "UPDATE stillpoint.fence SET revision = revision + 1");
    StoredTable changed = storage().describe(table.id(), defaultDeadline()).orElseThrow();
    assertEquals(
        Bytes.utf8("v2"),
        changed.document(),
        "[DDB-5/pending] the fence determines the definition in effect");
    assertEquals(table.revision() + 1, changed.revision());
    assertEquals(List.of(changed), storage().tables(defaultDeadline()));
    assertThrows(
        StaleRevisionException.class,
        () -> storage().delete(table.at(), defaultDeadline()),
        "[DDB-5/stale] a delete at the previous revision is stale");
    assertThrows(
        StaleRevisionException.class,
        () ->
            storage()
                .alter(
                    table.id(),
                    table.revision(),
                    Bytes.utf8("v3"),
                    Spaces.FIXED,
                    defaultDeadline()),
        "[DDB-5/stale] a change at the previous revision is stale");
    StoredTable next =
        storage()
            .alter(
                table.id(), changed.revision(), Bytes.utf8("v3"), Spaces.FIXED, defaultDeadline());
    assertEquals(Optional.of(next), storage().describe(table.id(), defaultDeadline()));
    assertEquals(0, count(catalog, "stillpoint.pending"));
  }

  @Test
  @Tag("DDB-5")
  void pollerCompletesPendingChange() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    leavePending(table, "v2");
    wake();
    awaitNone(catalog, "stillpoint.pending", "[DDB-5/ended] the poller completes a pending change");
    assertEquals(
        Bytes.utf8("v2"),
        storage().describe(table.id(), defaultDeadline()).orElseThrow().document());
    assertEquals(1, count(data, "stillpoint.fence WHERE revision = 2"));
  }

  @Test
  @Tag("DDB-5")
  void rollsBackChangeDuringDataOutage() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    setUnavailable(data, true);
    assertThrows(
        TransientException.class,
        () ->
            storage()
                .alter(
                    table.id(),
                    table.revision(),
                    Bytes.utf8("v2"),
                    Spaces.FIXED,
                    defaultDeadline()),
        "[DDB-5/unavailable] a change that cannot reach the data database is reported as not applied");
    assertEquals(
        0,
        count(catalog, "stillpoint.pending"),
        "[DDB-5/rolled-back] the pending definition is removed");
    assertEquals(Optional.of(table), storage().describe(table.id(), defaultDeadline()));
    setUnavailable(data, false);
  }

  /**
   * Simulates a COMMIT that is still waiting, for example for a standby, after its caller timed
   * out.
   */
  @Test
  @Tag("DDB-5")
  void keepsPendingChangeWithDelayedCommit() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    leavePending(table, "v2");
    try (Connection late = TestServer.connect(data);
        Statement statement = late.createStatement()) {
      late.setAutoCommit(false);
      statement.execute("UPDATE stillpoint.fence SET revision = revision + 1");
      assertThrows(
          TransientException.class,
          () ->
              storage()
                  .alter(
                      table.id(),
                      table.revision(),
                      Bytes.utf8("v3"),
                      Spaces.FIXED,
                      defaultDeadline()),
          "[DDB-5/one-at-a-time] a change waits for the one before it");
      assertThrows(
          TransientException.class,
          () -> storage().delete(table.at(), defaultDeadline()),
          "[DDB-5/one-at-a-time] a delete waits for a pending change");
      long passes = passes();
      wake();
      awaitPassAfter(passes);
      assertEquals(
          List.of(),
          running.instance.poller().state().deferred(),
          "[DROP-3/live] a table with a pending change is not listed as a deferred drop");
      late.commit();
    }
    assertChangeApplied(table);
  }

  /** Asserts that the delayed change to "v2" is in effect in both databases. */
  private void assertChangeApplied(StoredTable table) {
    StoredTable changed = storage().describe(table.id(), defaultDeadline()).orElseThrow();
    assertEquals(
        Bytes.utf8("v2"), changed.document(), "[DDB-5/late] the delayed definition is in effect");
    assertEquals(
        0,
        storage().measure(changed.at(), Spaces.ITEMS, defaultDeadline()).entries(),
        "[DDB-5/late] the fence has the new revision");
  }

  /**
   * Another server resumes the change before the original caller continues, and that server's
   * COMMIT is delayed.
   */
  @Test
  @Tag("DDB-5")
  void doesNotRollBackChangeResumedElsewhere() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    // The trigger's subtransaction changes the row's xmin, as the other server's transaction would.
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
      statement.execute("SELECT FROM stillpoint.fence FOR UPDATE");
      Deadline deadline = Deadline.after(Duration.ofSeconds(3));
      assertThrows(
          OutcomeUnknownException.class,
          () ->
              storage()
                  .alter(table.id(), table.revision(), Bytes.utf8("v2"), Spaces.FIXED, deadline),
          "[DDB-5/unknown] a change that may still commit is reported as unknown");
      statement.execute("UPDATE stillpoint.fence SET revision = " + pendingRevision());
      late.commit();
    }
    assertChangeApplied(table);
  }

  private long pendingRevision() throws SQLException {
    try (Connection connection = TestServer.connect(catalog);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT revision FROM stillpoint.pending")) {
      assertTrue(row.next(), "the change is still pending");
      return row.getLong(1);
    }
  }

  @Test
  @Tag("DDB-5")
  void marksChangeAsResumedEvenOnFailure() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    leavePending(table, "v2");
    TestServer.execute(
        catalog, "CREATE TABLE owner AS SELECT xmin::text AS writer FROM stillpoint.pending");
    setUnavailable(data, true);
    assertThrows(
        TransientException.class,
        () ->
            storage()
                .alter(
                    table.id(),
                    table.revision(),
                    Bytes.utf8("v3"),
                    Spaces.FIXED,
                    defaultDeadline()),
        "[DDB-5/one-at-a-time] a change waits for the one before it");
    assertEquals(
        0,
        count(catalog, "stillpoint.pending JOIN owner ON writer = pending.xmin::text"),
        "[DDB-5/reported] the pending row's xmin changes before the data step is attempted");
    setUnavailable(data, false);
  }

  /**
   * Simulates a change that was rolled back in the catalog although its data step later committed.
   */
  @Test
  @Tag("DDB-5")
  void nextChangeRepairsFenceAheadOfCatalog() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    TestServer.execute(data, "UPDATE stillpoint.fence SET revision = revision + 1");
    Set<Integer> spaces = new TreeSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX);
    StoredTable changed =
        storage().alter(table.id(), table.revision(), Bytes.utf8("v2"), spaces, defaultDeadline());
    assertEquals(
        0,
        storage().measure(changed.at(), Spaces.FIRST_INDEX, defaultDeadline()).entries(),
        "[DDB-5/repaired] the new index has a relation");
  }

  @Test
  @Tag("DROP-3")
  void completesDeleteAfterDataOutage() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
    setUnavailable(data, true);
    assertEquals(
        Optional.of(TableState.DELETING),
        storage().delete(table.id(), Deadline.after(Duration.ofSeconds(5))).map(StoredTable::state),
        "[DROP-3/begun] after the catalog commit, a delete reports DELETING instead of "
            + "failing");
    assertEquals(
        Optional.of(TableState.DELETING),
        storage().describe(table.id(), defaultDeadline()).map(StoredTable::state),
        "[DROP-3/row-last] the catalog row remains until the data is dropped");
    setUnavailable(data, false);
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/continues] the poller completes the deletion");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no relation outlives its catalog row");
  }

  @Test
  @Tag("DROP-3")
  void resumesInterruptedDeleteAfterRestart() throws Exception {
    for (boolean dropped : new boolean[] {false, true}) {
      StoredTable table = storage().create(newTable("Music"), defaultDeadline());
      running.close();
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'DELETING', revision = 2");
      if (dropped) {
        String relations = "stillpoint.t_" + table.id().toString().replace("-", "");
        TestServer.execute(data, "UPDATE stillpoint.fence SET state = 'GONE', spaces = '{}'");
        TestServer.execute(data, "DROP TABLE " + relations + "_items, " + relations + "_other");
      }
      start();
      awaitNone(
          catalog, "stillpoint.tables", "[DROP-3/restart] the deletion resumes after a restart");
      assertEquals(0, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"));
    }
  }

  /**
   * Simulates a server that pauses while another finishes the deletion and a swap recreates the
   * table.
   */
  @Test
  @Tag("DROP-3")
  void delayedDeletionSparesRecreatedTable() throws Exception {
    StoredTable table = storage().create(newTable("Music"), defaultDeadline());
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
        storage()
            .describe(table.id(), defaultDeadline())
            .orElseThrow(() -> new AssertionError(SPARED));
    assertEquals(TableState.LIVE, next.state(), SPARED);
    assertEquals(1, count(data, "stillpoint.fence WHERE state = 'LIVE'"), SPARED);
    assertEquals(2, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"), SPARED);
  }

  /** Simulates a creation that is aborted while its data COMMIT is still in flight. */
  @Test
  @Tag("DROP-3")
  void dropsRelationsCreatedDuringDeletion() throws Exception {
    StoredTable unused = storage().create(newTable("Music"), defaultDeadline());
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
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/continues] the deletion completes");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] relations created late are dropped too");
  }

  @Test
  @Tag("DDB-1")
  void creationIsUnknownAndRetryableAfterCatalogOutage() throws Exception {
    NewTable requested = newTable("Music");
    CompletableFuture<StoredTable> creating;
    try (Connection other = TestServer.connect(data);
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE stillpoint.fence");
      creating =
          CompletableFuture.supplyAsync(() -> storage().create(requested, defaultDeadline()));
      LockWaits.await(data, "relation", 1, creating, "the creation has reached its data step");
      setUnavailable(catalog, true);
    }
    ExecutionException failure =
        assertThrows(
            ExecutionException.class,
            () -> creating.get(TestTimeouts.standard().toSeconds(), TimeUnit.SECONDS));
    assertInstanceOf(
        OutcomeUnknownException.class,
        failure.getCause(),
        "[DDB-1/unknown] a creation that fails after its data step is reported as unknown");
    setUnavailable(catalog, false);
    StoredTable created = createWhenServing(requested);
    assertEquals(Optional.of(created), storage().describe(requested.id(), defaultDeadline()));
  }

  private StoredTable createWhenServing(NewTable requested) {
    Deadline deadline = defaultDeadline();
    while (true) {
      try {
        return storage().create(requested, defaultDeadline());
      } catch (TransientException e) {
        assertFalse(deadline.hasPassed(), e::getMessage);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  @Test
  @Tag("DDB-1")
  void hidesInterruptedCreationUntilRetried() throws Exception {
    NewTable requested = newTable("Music");
    StoredTable created = storage().create(requested, defaultDeadline());
    TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'CREATING'");
    assertEquals(Optional.empty(), storage().describe(created.id(), defaultDeadline()));
    assertEquals(List.of(), storage().tables(defaultDeadline()));
    assertThrows(
        TableInUseException.class, () -> storage().create(newTable("Music"), defaultDeadline()));
    assertEquals(created, storage().create(requested, defaultDeadline()));
    assertEquals(Optional.of(created), storage().describe(created.id(), defaultDeadline()));
  }

  /** Each attempt of a swap requests a different initial revision. */
  @Test
  @Tag("DDB-1")
  void resumesCreationAtOriginalRevision() throws Exception {
    NewTable requested = newTable("Music");
    StoredTable created = storage().create(requested, defaultDeadline());
    NewTable again =
        new NewTable(requested.id(), ACCOUNT, "Music", requested.spaces(), requested.document(), 7);
    for (boolean dataCreated : new boolean[] {true, false}) {
      TestServer.execute(catalog, "UPDATE stillpoint.tables SET state = 'CREATING'");
      if (!dataCreated) {
        String relations = "stillpoint.t_" + created.id().toString().replace("-", "");
        TestServer.execute(data, "DELETE FROM stillpoint.fence");
        TestServer.execute(data, "DROP TABLE " + relations + "_items, " + relations + "_other");
      }
      assertEquals(
          created,
          storage().create(again, defaultDeadline()),
          "[DDB-1/continues] the retry resumes the original creation");
      assertEquals(
          0,
          storage().measure(created.at(), Spaces.ITEMS, defaultDeadline()).entries(),
          "[DDB-1/continues] the fence has the original revision");
    }
  }

  @Test
  @Tag("DDB-1")
  void abortsCreationDuringDataOutage() throws Exception {
    setUnavailable(data, true);
    assertThrows(
        TransientException.class,
        () -> storage().create(newTable("Music"), Deadline.after(Duration.ofSeconds(2))));
    assertThrows(
        TransientException.class,
        () -> storage().create(newTable("Music"), Deadline.after(Duration.ofSeconds(2))),
        "[DDB-1/given-up] an aborted creation frees its name for a retry");
    setUnavailable(data, false);
    awaitNone(catalog, "stillpoint.tables", "[DDB-1/given-up] an aborted creation leaves no row");
    assertEquals(0, count(data, "pg_tables WHERE tablename LIKE 't\\_%'"));
    StoredTable unused = createWhenServing(newTable("Music"));
  }

  /** Simulates a server that pauses, and times out after another has resumed its creation. */
  @Test
  @Tag("DROP-3")
  void keepsRowWhenAbortingCreationResumedElsewhere() throws Exception {
    NewTable requested = newTable("Music");
    CompletableFuture<StoredTable> next;
    try (Connection other = TestServer.connect(data);
        Statement statement = other.createStatement()) {
      other.setAutoCommit(false);
      statement.execute("LOCK TABLE stillpoint.fence");
      CompletableFuture<StoredTable> first =
          CompletableFuture.supplyAsync(
              () -> storage().create(requested, Deadline.after(Duration.ofSeconds(5))));
      LockWaits.await(data, "relation", 1, first, "the creation has reached its data step");
      next = CompletableFuture.supplyAsync(() -> storage().create(requested, defaultDeadline()));
      LockWaits.await(data, "relation", 2, next, "a second caller has resumed the creation");
      assertThrows(
          ExecutionException.class,
          () -> first.get(TestTimeouts.standard().toSeconds(), TimeUnit.SECONDS));
      assertEquals(
          1,
          count(catalog, "stillpoint.tables WHERE state = 'DELETING'"),
          "[DROP-3/row-last] the row remains because the second caller may still create "
              + "relations");
    }
    assertThrows(
        ExecutionException.class,
        () -> next.get(TestTimeouts.standard().toSeconds(), TimeUnit.SECONDS));
    awaitNone(catalog, "stillpoint.tables", "[DROP-3/continues] the deletion completes");
    assertEquals(
        0,
        count(data, "pg_tables WHERE tablename LIKE 't\\_%'"),
        "[DROP-3/no-orphan] no relation outlives its catalog row");
  }

  @Test
  @Tag("DDB-1")
  void rejectsReuseOfDeletedTableId() throws Exception {
    NewTable requested = newTable("Music");
    StoredTable created = storage().create(requested, defaultDeadline());
    assertEquals(Optional.empty(), storage().delete(created.id(), defaultDeadline()));
    assertThrows(TableInUseException.class, () -> storage().create(requested, defaultDeadline()));
    assertEquals(0, count(catalog, "stillpoint.tables"));
  }

  @Test
  @Tag("OPS-5")
  void rejectsMismatchedDatabases() {
    String other = TestServer.createDatabase();
    try {
      assertRejected(settings(other, data), "of another catalog");
      assertRejected(settings(data, catalog), "but not as the catalog half");
      assertRejected(
          Settings.of("test", TestAddresses.of(data)), "is the data half of an instance");
      assertRejected(
          Settings.of("test", TestAddresses.of(catalog)), "is the catalog half of an instance");
    } finally {
      TestServer.dropDatabase(other);
    }
  }

  private static void assertRejected(Settings settings, String expectedReason) {
    try (RunningInstance rejected = RunningInstance.start(settings)) {
      String reason = rejected.await(InstanceStatus.FAILED);
      assertTrue(reason.contains(expectedReason), reason);
    }
  }
}
