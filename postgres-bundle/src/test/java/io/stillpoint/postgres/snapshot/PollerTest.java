package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.Started;
import io.stillpoint.postgres.database.Session;
import io.stillpoint.support.drop.PollerState;
import io.stillpoint.support.drop.WakeReason;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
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
 * What was deferred is dropped when its holder lets go: by a wake, or by the poller's next look.
 */
class PollerTest {
  private static final Duration FAR = Duration.ofMinutes(5);

  /** At a plain reader, a second each. */
  private static final int LOOKS = Integer.getInteger("stillpoint.rounds", 1) > 1 ? 12 : 3;

  private static final Duration SOON = Duration.ofSeconds(3);

  /** What an instance's snapshots and its poller do in a test. */
  private static final class Script implements StepListener {
    private volatile Duration heldLook = StepListener.NONE.dropRetryInterval();
    private volatile boolean failing;
    private volatile Runnable beforeItems = () -> {};

    @Override
    public int pageEntries() {
      return 10;
    }

    @Override
    public Duration dropRetryInterval() {
      return heldLook;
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
  private Cities cities;
  private Deletes deletes;

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  private void start(Duration heldLook) {
    script.heldLook = heldLook;
    cities = new Cities(script, layout());
    deletes = new Deletes(cities);
  }

  @AfterEach
  void close() {
    cities.close();
  }

  private StoredTable table(String name) {
    StoredTable table = cities.create(name);
    cities.load(table, 0, 25, 10);
    return table;
  }

  private void defer(StoredTable table) {
    assertEquals(TableState.DELETING, deletes.delete(table).orElseThrow().state());
    deletes.awaitPoller(
        state ->
            state.active() && state.deferred().stream().anyMatch(d -> d.table().equals(table.id())),
        "[DROP-7/active] the poller is active while a drop is deferred");
  }

  /** With a timer that is far away, so that nothing but the wake can have done it. */
  private void requireWoken(StoredTable table, WakeReason why) throws SQLException {
    deletes.awaitGone(
        table.id(), SOON, "[DROP-8/woken] a table goes when its snapshot ends: " + why);
    assertTrue(
        cities.poller().wakes().getOrDefault(why, 0L) > 0,
        () -> "[DROP-8/reason] what woke the poller is counted; seen: " + cities.poller());
    deletes.requireNothingLeft();
  }

  @Test
  @Tag("DROP-8")
  void theLastPageWakesIt() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    EntryCursor items = cities.open("Cities").items();
    items.next();
    defer(table);
    assertEquals(24, Cities.drain(items).size());
    requireWoken(table, WakeReason.SNAPSHOT_DRAINED);
  }

  @Test
  @Tag("DROP-8")
  void anEarlyCloseWakesIt() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    TableSnapshot snapshot = cities.open("Cities");
    defer(table);
    snapshot.close();
    requireWoken(table, WakeReason.SNAPSHOT_CLOSED);
  }

  /** What is to be dropped is in the database, so the reader's server does it. */
  @Test
  @Tag("DROP-8")
  void theEndOfAnotherServersSnapshotIsEnough() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    try (Started other = cities.another();
        TableSnapshot snapshot =
            other.instance.snapshots().openTableSnapshot(Cities.ACCOUNT, "Cities")) {
      defer(table);
      assertEquals(25, Cities.drain(snapshot.items()).size());
      deletes.awaitGone(
          table.id(), SOON, "[DROP-8/other-server] a table goes when another server's reader ends");
      deletes.requireNothingLeft();
    }
  }

  @Test
  @Tag("DROP-8")
  void aFetchErrorWakesIt() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    EntryCursor items = cities.open("Cities").items();
    items.next();
    defer(table);
    script.failing = true;
    assertThrows(StorageException.class, () -> Cities.drain(items));
    requireWoken(table, WakeReason.SNAPSHOT_FAILED);
  }

  @Test
  @Tag("DROP-8")
  void anOpenThatIsCutOffWakesIt() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    script.beforeItems =
        () -> {
          defer(table);
          throw new IllegalStateException("cut off");
        };
    assertThrows(IllegalStateException.class, () -> cities.open("Cities"));
    requireWoken(table, WakeReason.SNAPSHOT_NOT_OPENED);
  }

  /** Nobody tells of a plain reader's end; it is longer than any burst of looks would last. */
  @Test
  @Tag("DROP-8")
  @Tag("properties")
  void aPlainReaderIsLookedForEverySecondForAsLongAsItReads() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 16), "ACCESS SHARE")) {
      defer(table);
      long passes = cities.poller().passes();
      long began = System.nanoTime();
      deletes.awaitPoller(
          state -> state.passes() >= passes + LOOKS, "[DROP-8/cadence] the poller goes on looking");
      long millis = Deletes.millisSince(began);
      assertTrue(
          millis >= (LOOKS - 1) * 900L,
          () -> "[DROP-8/rests] between two looks it rests; " + LOOKS + " took " + millis);
      reader.rollback();
      deletes.awaitGone(
          table.id(), SOON, "[DROP-8/plain-reader] a table goes when its plain reader lets go");
      deletes.requireNothingLeft();
    }
  }

  @Test
  @Tag("DROP-7")
  @Tag("DROP-8")
  void aReaderAcrossARestartIsNotForgotten() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 0), "ACCESS SHARE")) {
      defer(table);
      cities.restart();
      PollerState state =
          deletes.awaitPoller(
              seen -> seen.passes() > 0 && seen.active(),
              "[DROP-7/restart] a deferred drop keeps the poller active after a restart");
      assertEquals(1, state.wakes().get(WakeReason.START));
      assertEquals(
          TableState.DELETING,
          cities.storage().describe(table.id(), Cities.soon()).orElseThrow().state());
      reader.rollback();
      deletes.awaitGone(table.id(), SOON, "[DROP-8/restart] it goes when its reader lets go");
      deletes.requireNothingLeft();
    }
  }

  /** None of them is waited for, so none makes another wait. */
  @Test
  @Tag("DROP-7")
  void ofFourHeldTablesTheFirstReleasedGoesFirst() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    List<StoredTable> tables = new ArrayList<>();
    List<Connection> readers = new ArrayList<>();
    try {
      for (int i = 0; i < 4; i++) {
        StoredTable table = table("t" + i);
        tables.add(table);
        // A writer is waited for by the delete itself, and by the poller not at all.
        readers.add(
            deletes.holding(Cities.relation(table, 0), i == 0 ? "ROW EXCLUSIVE" : "ACCESS SHARE"));
      }
      for (StoredTable table : tables) {
        defer(table);
      }
      long waits = cities.poller().passes();
      long began = System.nanoTime();
      deletes.awaitPoller(
          state -> state.passes() >= waits + 2 && state.deferred().size() == 4,
          "[DROP-7/no-wait] every held table is looked at in every pass, without a wait");
      long millis = Deletes.millisSince(began);
      assertTrue(
          millis < 3_900,
          () -> "[DROP-7/no-wait] a held table is passed over without a wait; two took " + millis);
      readers.get(2).rollback();
      deletes.awaitGone(
          tables.get(2).id(),
          Duration.ofSeconds(2),
          "[DROP-7/first-released] the first released is gone within 2 s");
      assertEquals(3, cities.storage().tables(Cities.soon()).size());
      for (Connection reader : readers) {
        reader.rollback();
      }
      for (StoredTable table : tables) {
        deletes.awaitGone(table.id(), SOON, "[DROP-7/rest] the others go when they are released");
      }
      deletes.requireNothingLeft();
    } finally {
      for (Connection reader : readers) {
        reader.close();
      }
    }
  }

  @Test
  @Tag("DROP-1")
  @Tag("DROP-9")
  void itNamesEveryHolderOfEveryRelation() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 16), "ACCESS SHARE");
        Connection writer = deletes.holding(Cities.relation(table, 0), "ROW EXCLUSIVE")) {
      reader.setClientInfo("ApplicationName", "the reader");
      defer(table);
      PollerState state =
          deletes.awaitPoller(
              seen -> seen.deferred().stream().anyMatch(d -> d.holders().size() == 2),
              "[DROP-9/holders] both holders are named");
      assertEquals(
          List.of("RowExclusiveLock", "AccessShareLock"),
          state.deferred().get(0).holders().stream().map(h -> h.mode()).toList());
      assertEquals(
          "pid " + deletes.pid(reader) + " the reader",
          state.deferred().get(0).holders().get(1).session());
      assertTrue(
          state.deferred().get(0).holders().stream()
              .allMatch(h -> h.session().matches("pid [1-9].*")));
      assertTrue(state.deferred().get(0).holders().stream().allMatch(h -> h.since().isPresent()));
      Map<String, Long> numbers =
          cities.storage().diagnostics().gauges().stream()
              .collect(Collectors.toMap(Gauge::name, Gauge::value));
      assertEquals(1, numbers.get("deferred_drops"));
      assertEquals(1, numbers.get("poller_active"));
      assertTrue(numbers.get("poller_passes") > 0, numbers::toString);
      assertTrue(
          numbers.get("poller_wakes_table_deleted") > 0,
          () -> "[DROP-9/numbers] operators see what made the poller look; seen: " + numbers);
      reader.rollback();
      deletes.awaitPoller(
          seen -> seen.deferred().stream().anyMatch(d -> d.holders().size() == 1),
          "[DROP-1/every-lock] the poller waits for a writer too");
      writer.rollback();
      deletes.awaitGone(table.id(), SOON, "[DROP-9/gone] it goes");
      deletes.awaitPoller(
          seen -> !seen.active() && seen.deferred().isEmpty(),
          "[DROP-9/idle] a poller with nothing left is idle");
    }
  }

  /** Each statement of the page is run as it is printed there. */
  @Test
  @Tag("DROP-9")
  void thePagesStatementsFindTheHolder() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    List<String> statements =
        Pattern.compile("(?m)^ +SELECT [^;]+;")
            .matcher(Files.readString(Path.of("..", "docs", "operating", "troubleshooting.md")))
            .results()
            .map(MatchResult::group)
            .toList();
    assertEquals(2, statements.size());
    try (Connection reader = deletes.holding(Cities.relation(table, 16), "ACCESS SHARE")) {
      defer(table);
      String pid = Long.toString(deletes.pid(reader));
      assertEquals(3, deletes.rows(statements.get(0)).size(), "relations to drop");
      List<List<String>> holders = deletes.rows(statements.get(1));
      assertEquals(1, holders.size(), "[DROP-9/by-hand] the statement finds the one holder");
      assertEquals(pid, holders.get(0).get(1), "[DROP-9/by-hand] and names it");
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-9/gone] it goes");
  }

  /** Two servers that drop a table's last relations at once both see the other's. */
  @Test
  @Tag("DROP-3")
  void aTableWithoutRelationsLosesItsRow() throws Exception {
    start(StepListener.NONE.dropRetryInterval());
    StoredTable table = table("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 0), "ACCESS SHARE")) {
      defer(table);
      cities.execute("DELETE FROM stillpoint.reclaim");
      reader.rollback();
      cities.wake();
      deletes.awaitGone(
          table.id(), SOON, "[DROP-3/row] a DELETING table with nothing to drop goes");
    }
  }

  @Test
  @Tag("DROP-10")
  void aDeferredDropIsDueAtOnce() throws Exception {
    start(FAR);
    StoredTable table = table("Cities");
    try (Connection reader = deletes.holding(Cities.relation(table, 0), "ACCESS SHARE")) {
      assertEquals(TableState.DELETING, deletes.delete(table).orElseThrow().state());
      assertEquals(
          0,
          deletes.count("SELECT count(*) FROM stillpoint.reclaim WHERE due > clock_timestamp()"),
          "[DROP-10/due] what a delete deferred is due at once");
      reader.rollback();
    }
  }
}
