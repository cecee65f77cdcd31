package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.RunningInstance;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the poller completes deferred drops, on a wake-up or by polling, once their locks are
 * released.
 */
@Tag("ci")
class PollerTest {
  private static final Duration LONG_INTERVAL = Duration.ofMinutes(5);

  /** The number of one-second passes to observe while an external reader holds its lock. */
  private static final int PASSES = Integer.getInteger("stillpoint.rounds", 1) > 1 ? 12 : 3;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Controls the poller's interval and injects snapshot failures. */
  private static final class Script implements StepListener {
    private volatile Duration retryInterval = StepListener.NONE.dropRetryInterval();
    private volatile boolean failing;
    private volatile Runnable beforeItems = () -> {};

    @Override
    public int pageEntries() {
      return 10;
    }

    @Override
    public Duration dropRetryInterval() {
      return retryInterval;
    }

    @Override
    public void beforeItems() {
      beforeItems.run();
    }

    @Override
    public void beforeFetch(Session session) throws SQLException {
      if (failing) {
        session.execute("SELECT 1 / 0");
      }
    }
  }

  private final Script script = new Script();
  private TableFixture fixture;
  private DropFixture drops;

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  private void start(Duration retryInterval) {
    script.retryInterval = retryInterval;
    fixture = new TableFixture(script, layout());
    drops = new DropFixture(fixture);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private StoredTable table(String name) {
    StoredTable table = fixture.create(name);
    fixture.load(table, 0, 25, 10);
    return table;
  }

  private void defer(StoredTable table) {
    assertEquals(TableState.DELETING, drops.delete(table).orElseThrow().state());
    drops.awaitPoller(
        state ->
            state.active() && state.deferred().stream().anyMatch(d -> d.table().equals(table.id())),
        "[DROP-7/active] the poller is active while a drop is deferred");
  }

  /**
   * Asserts that the table is dropped long before the retry interval ends, which only a wake-up can
   * cause.
   */
  private void assertDroppedOnWake(StoredTable table, WakeReason reason) throws SQLException {
    drops.awaitDeleted(
        table.id(), TIMEOUT, "[DROP-8/woken] a table is dropped when its snapshot ends: " + reason);
    assertTrue(
        fixture.pollerState().wakes().getOrDefault(reason, 0L) > 0,
        () -> "[DROP-8/reason] the wake-up reason is counted; seen: " + fixture.pollerState());
    drops.assertNothingLeft();
  }

  @Test
  @Tag("DROP-8")
  void wakesWhenSnapshotIsFullyRead() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    EntryCursor items = fixture.open("Cities").items();
    items.next();
    defer(table);
    assertEquals(24, TableFixture.drain(items).size());
    assertDroppedOnWake(table, WakeReason.SNAPSHOT_DRAINED);
  }

  @Test
  @Tag("DROP-8")
  void wakesWhenSnapshotIsClosedEarly() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    TableSnapshot snapshot = fixture.open("Cities");
    defer(table);
    snapshot.close();
    assertDroppedOnWake(table, WakeReason.SNAPSHOT_CLOSED);
  }

  /** Pending drops are stored in the database, so the reader's server can complete them. */
  @Test
  @Tag("DROP-8")
  void dropsWhenOtherServersSnapshotEnds() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    try (RunningInstance other = fixture.startAnotherServer();
        TableSnapshot snapshot =
            other
                .instance
                .snapshots()
                .openTableSnapshot(
                    TableFixture.ACCOUNT, "Cities", Deadline.after(Duration.ofSeconds(30)))) {
      defer(table);
      assertEquals(25, TableFixture.drain(snapshot.items()).size());
      drops.awaitDeleted(
          table.id(),
          TIMEOUT,
          "[DROP-8/other-server] a table is dropped when another server's snapshot ends");
      drops.assertNothingLeft();
    }
  }

  @Test
  @Tag("DROP-8")
  void wakesWhenFetchFails() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    EntryCursor items = fixture.open("Cities").items();
    items.next();
    defer(table);
    script.failing = true;
    assertThrows(StorageException.class, () -> TableFixture.drain(items));
    assertDroppedOnWake(table, WakeReason.SNAPSHOT_FAILED);
  }

  @Test
  @Tag("DROP-8")
  void wakesWhenSnapshotFailsToOpen() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    script.beforeItems =
        () -> {
          defer(table);
          throw new IllegalStateException("injected failure");
        };
    assertThrows(IllegalStateException.class, () -> fixture.open("Cities"));
    assertDroppedOnWake(table, WakeReason.SNAPSHOT_NOT_OPENED);
  }

  /**
   * An external reader cannot wake the poller, so polling must continue for as long as the lock is
   * held.
   */
  @Test
  @Tag("DROP-8")
  @Tag("properties")
  void pollsEverySecondWhileExternalReaderBlocks() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 16), "ACCESS SHARE")) {
      defer(table);
      long passes = fixture.pollerState().passes();
      long startNanos = System.nanoTime();
      drops.awaitPoller(
          state -> state.passes() >= passes + PASSES, "[DROP-8/cadence] the poller keeps polling");
      long millis = DropFixture.millisSince(startNanos);
      assertTrue(
          millis >= (PASSES - 1) * 900L,
          () ->
              "[DROP-8/backs-off] the poller waits between passes; " + PASSES + " took " + millis);
      reader.rollback();
      drops.awaitDeleted(
          table.id(),
          TIMEOUT,
          "[DROP-8/plain-reader] a table is dropped once its external reader finishes");
      drops.assertNothingLeft();
    }
  }

  @Test
  @Tag("DROP-7")
  @Tag("DROP-8")
  void resumesDeferredDropAfterRestart() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 0), "ACCESS SHARE")) {
      defer(table);
      fixture.restart();
      PollerState state =
          drops.awaitPoller(
              seen -> seen.passes() > 0 && seen.active(),
              "[DROP-7/restart] a deferred drop keeps the poller active after a restart");
      assertEquals(1, state.wakes().get(WakeReason.START));
      assertEquals(
          TableState.DELETING,
          fixture
              .storage()
              .describe(table.id(), TableFixture.defaultDeadline())
              .orElseThrow()
              .state());
      reader.rollback();
      drops.awaitDeleted(
          table.id(), TIMEOUT, "[DROP-8/restart] the table is dropped once its reader finishes");
      drops.assertNothingLeft();
    }
  }

  /** The poller never waits for a blocked table, so one table cannot delay another. */
  @Test
  @Tag("DROP-7")
  @Tag("speed")
  void dropsReleasedTableWhileOthersAreBlocked() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    List<StoredTable> tables = new ArrayList<>();
    List<Connection> readers = new ArrayList<>();
    try {
      for (int i = 0; i < 4; i++) {
        StoredTable table = table("t" + i);
        tables.add(table);
        // The delete waits briefly for a writer, but the poller must not.
        readers.add(
            drops.lockRelation(
                TableFixture.relation(table, 0), i == 0 ? "ROW EXCLUSIVE" : "ACCESS SHARE"));
      }
      for (StoredTable table : tables) {
        defer(table);
      }
      long passes = fixture.pollerState().passes();
      long startNanos = System.nanoTime();
      drops.awaitPoller(
          state -> state.passes() >= passes + 2 && state.deferred().size() == 4,
          "[DROP-7/no-wait] every pass checks every blocked table");
      DropFixture.assertFasterThan(
          3_900, startNanos, "[DROP-7/no-wait] two passes skip a blocked table without waiting");
      readers.get(2).rollback();
      drops.awaitDeleted(
          tables.get(2).id(),
          Duration.ofSeconds(2),
          "[DROP-7/first-released] the first table released is dropped within 2 s");
      assertEquals(3, fixture.storage().tables(TableFixture.defaultDeadline()).size());
      for (Connection reader : readers) {
        reader.rollback();
      }
      for (StoredTable table : tables) {
        drops.awaitDeleted(
            table.id(), TIMEOUT, "[DROP-7/rest] the other tables are dropped once released");
      }
      drops.assertNothingLeft();
    } finally {
      for (Connection reader : readers) {
        reader.close();
      }
    }
  }

  @Test
  @Tag("DROP-1")
  @Tag("DROP-9")
  void reportsEveryHolderOfEveryRelation() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 16), "ACCESS SHARE");
        Connection writer = drops.lockRelation(TableFixture.relation(table, 0), "ROW EXCLUSIVE")) {
      reader.setClientInfo("ApplicationName", "the reader");
      // Allow for rounding to milliseconds.
      Instant beforeDelete = Instant.now().minusMillis(2);
      defer(table);
      PollerState state =
          drops.awaitPoller(
              seen -> seen.deferred().stream().anyMatch(d -> d.holders().size() == 2),
              "[DROP-9/holders] both holders are named");
      assertEquals(
          List.of("RowExclusiveLock", "AccessShareLock"),
          state.deferred().get(0).holders().stream().map(h -> h.mode()).toList());
      assertEquals(
          "pid " + drops.pid(reader) + " the reader from 127.0.0.1",
          state.deferred().get(0).holders().get(1).session());
      assertTrue(
          state.deferred().get(0).holders().stream()
              .allMatch(h -> h.session().matches("pid [1-9].*")));
      assertTrue(state.deferred().get(0).holders().stream().allMatch(h -> h.since().isPresent()));
      Instant since = state.deferred().get(0).since();
      assertTrue(since.isAfter(beforeDelete) && !since.isAfter(state.lastPass()), since::toString);
      Map<String, Long> gauges =
          fixture.storage().diagnostics().gauges().stream()
              .collect(Collectors.toMap(Gauge::name, Gauge::value));
      assertEquals(1, gauges.get("deferred_drops"));
      assertEquals(1, gauges.get("poller_active"));
      assertTrue(gauges.get("poller_passes") > 0, gauges::toString);
      assertTrue(
          gauges.get("poller_wakes_table_deleted") > 0,
          () -> "[DROP-9/numbers] gauges show the wake-up reasons; seen: " + gauges);
      reader.rollback();
      drops.awaitPoller(
          seen -> seen.deferred().stream().anyMatch(d -> d.holders().size() == 1),
          "[DROP-1/every-lock] the poller waits for a writer too");
      writer.rollback();
      drops.awaitDeleted(table.id(), TIMEOUT, "[DROP-9/gone] the table is dropped");
      drops.awaitPoller(
          seen -> !seen.active() && seen.deferred().isEmpty(),
          "[DROP-9/idle] a poller with nothing left is idle");
    }
  }

  /** Runs the SQL from the troubleshooting guide verbatim. */
  @Test
  @Tag("DROP-9")
  void documentedQueriesFindHolder() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    List<String> statements =
        Pattern.compile("(?m)^ +SELECT [^;]+;")
            .matcher(Files.readString(Path.of("..", "docs", "operating", "troubleshooting.md")))
            .results()
            .map(MatchResult::group)
            .toList();
    assertEquals(2, statements.size());
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 16), "ACCESS SHARE")) {
      defer(table);
      String pid = Long.toString(drops.pid(reader));
      assertEquals(3, drops.rows(statements.get(0)).size(), "relations to drop");
      List<List<String>> holders = drops.rows(statements.get(1));
      assertEquals(1, holders.size(), "[DROP-9/manual] the statement finds the one holder");
      assertEquals(
          pid,
          holders.get(0).get(1),
          "[DROP-9/manual] the statement reports the holder's process ID");
    }
    drops.awaitDeleted(table.id(), TIMEOUT, "[DROP-9/gone] the table is dropped");
  }

  /**
   * This state arises when two servers drop a table's last relations concurrently, and each still
   * sees the other's.
   */
  @Test
  @Tag("DROP-3")
  void removesDeletingTableWithNothingToDrop() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 0), "ACCESS SHARE")) {
      defer(table);
      fixture.execute("DELETE FROM stillpoint.reclaim");
      reader.rollback();
      fixture.wakePoller();
      drops.awaitDeleted(
          table.id(), TIMEOUT, "[DROP-3/row] a DELETING table with nothing to drop is removed");
    }
  }

  @Test
  @Tag("DROP-10")
  void schedulesDeferredDropImmediately() throws Exception {
    start(LONG_INTERVAL);
    StoredTable table = table("Cities");
    try (Connection reader = drops.lockRelation(TableFixture.relation(table, 0), "ACCESS SHARE")) {
      assertEquals(TableState.DELETING, drops.delete(table).orElseThrow().state());
      assertEquals(
          0,
          drops.count("SELECT count(*) FROM stillpoint.reclaim WHERE due > clock_timestamp()"),
          "[DROP-10/due] a deferred drop is due immediately");
      reader.rollback();
    }
  }
}
