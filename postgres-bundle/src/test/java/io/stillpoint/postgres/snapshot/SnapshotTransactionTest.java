package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.postgres.database.Session;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the locks, limits and failure handling of a snapshot's transaction. */
@Tag("ci")
class SnapshotTransactionTest {
  /** Optionally runs an extra statement before each fetch. */
  private static final class FetchInterceptor implements StepListener {
    private final CountDownLatch fetching = new CountDownLatch(1);
    private volatile String injectedSql;
    private volatile int maxEntries = 10;
    private Duration timeout = NONE.pageTimeout();

    @Override
    public int pageEntries() {
      return maxEntries;
    }

    @Override
    public Duration pageTimeout() {
      return timeout;
    }

    @Override
    public void beforeFetch(Session session) throws SQLException {
      if (injectedSql != null) {
        fetching.countDown();
        session.execute(injectedSql);
      }
    }
  }

  private final FetchInterceptor steps = new FetchInterceptor();
  private final TableFixture fixture = new TableFixture(steps, layout());

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  private final StoredTable table = fixture.create("Cities");

  @AfterEach
  void close() {
    fixture.close();
  }

  /**
   * Returns the locks of idle transactions as "relation mode" or "type mode". This excludes
   * autovacuum, connections that the pool is opening, and every session's lock against schema
   * upgrades.
   */
  private Set<String> locks() throws SQLException {
    Set<String> locks = new HashSet<>();
    try (Connection connection = TestServer.connect(fixture.database);
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT coalesce(c.relname, l.locktype) || ' ' || l.mode FROM pg_locks l"
                    + " LEFT JOIN pg_class c ON c.oid = l.relation"
                    + " JOIN pg_stat_activity a USING (pid)"
                    + " WHERE a.datname = current_database() AND l.objsubid IS DISTINCT FROM 2"
                    + " AND (a.state = 'idle in transaction' OR a.query = '/* renew the lease */' AND a.backend_xmin IS NOT NULL)");
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        locks.add(rows.getString(1));
      }
    }
    return locks;
  }

  @Test
  @Tag("PG-1")
  @Tag("PG-3")
  void takesOnlyAccessShareLocks() throws Exception {
    fixture.load(table, 0, 100, 10);
    TableSnapshot snapshot = fixture.open("Cities");
    EntryCursor items = snapshot.items();
    assertTrue(snapshot.keyOrdered());
    assertEquals("pg_current_snapshot", snapshot.marker().kind());
    assertTrue(snapshot.marker().text().matches("\\d+:\\d+:[\\d,]*"), snapshot.marker()::text);
    items.next();
    String relation = TableFixture.relation(table, Spaces.ITEMS).replace("stillpoint.", "");
    Set<String> held = locks();
    assertTrue(held.contains(relation + " AccessShareLock"), held::toString);
    for (String lock : held) {
      assertTrue(
          lock.endsWith(" AccessShareLock") || lock.equals("virtualxid ExclusiveLock"),
          () -> "[PG-3/locks] a snapshot holds no lock that blocks writers; seen: " + lock);
    }
    assertEquals(99, TableFixture.drain(items).size());
    assertEquals(Set.of(), locks(), "fetching the last page ends the transaction");
  }

  @Test
  @Tag("PG-4")
  void limitsSnapshotsToHalfThePool() {
    fixture.load(table, 0, 100, 10);
    List<TableSnapshot> open = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      open.add(fixture.open("Cities"));
    }
    LimitExceededException failure =
        assertThrows(LimitExceededException.class, () -> fixture.open("Cities"));
    assertTrue(failure.getMessage().contains("5 snapshots"), failure.getMessage());
    for (int i = 0; i < 50; i++) {
      fixture.load(table, i, i + 1, 10);
    }
    open.remove(0).close();
    open.add(fixture.open("Cities"));
    open.forEach(TableSnapshot::close);
    assertEquals(5, fixture.freePermits());
  }

  @Test
  @Tag("PG-4")
  void rejectsConcurrentOpensOverLimit() throws Exception {
    List<CompletableFuture<TableSnapshot>> opens = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      opens.add(CompletableFuture.supplyAsync(() -> fixture.open("Cities")));
    }
    int rejected = 0;
    for (CompletableFuture<TableSnapshot> open : opens) {
      try {
        open.get(20, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        assertEquals(LimitExceededException.class, e.getCause().getClass());
        rejected++;
      }
    }
    assertEquals(
        5, rejected, "[PG-4/at-once] five of ten concurrent opens succeed, and none waits");
    opens.stream().filter(o -> !o.isCompletedExceptionally()).forEach(o -> o.join().close());
    assertEquals(5, fixture.freePermits());
  }

  /**
   * Simulates a recovery conflict, and the "snapshot too old" error of PostgreSQL 16 and earlier.
   */
  @ParameterizedTest
  @ValueSource(strings = {"40001", "72000"})
  @Tag("PG-7")
  void expiresWhenDatabaseInvalidatesSnapshot(String state) {
    fixture.load(table, 0, 100, 10);
    EntryCursor items = fixture.open("Cities").items();
    items.next();
    int free = fixture.freePermits();
    steps.injectedSql =
        "DO $$ BEGIN RAISE EXCEPTION 'taken back' USING ERRCODE = '" + state + "'; END $$";
    assertThrows(
        SnapshotExpiredException.class,
        () -> TableFixture.drain(items),
        "[PG-7/rolled-back] a snapshot that PostgreSQL invalidates expires");
    assertEquals(free + 1, fixture.freePermits());
    assertNull(items.next());
  }

  @Test
  @Tag("PG-7")
  void expiresOnceWhenSessionIsTerminated() {
    fixture.load(table, 0, 100, 10);
    int free = fixture.freePermits();
    TableSnapshot snapshot = fixture.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    TestServer.execute(
        "postgres",
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '"
            + fixture.database
            + "'");
    assertThrows(
        SnapshotExpiredException.class,
        () -> TableFixture.drain(items),
        "[PG-7/expired] a snapshot expires if its session is terminated");
    assertEquals(free, fixture.freePermits());
    assertNull(items.next());
    snapshot.close();
    assertEquals(100, TableFixture.drain(fixture.open("Cities").items()).size());
  }

  @Test
  @Tag("PG-7")
  void failsStreamOnUndecodableEntry() {
    fixture.load(table, 0, 100, 10);
    fixture.execute(
        "INSERT INTO "
            + TableFixture.relation(table, Spaces.ITEMS)
            + " VALUES ('\\x3030303030303530', '', '', '\\x"
            + "00".repeat(16)
            + "', '')");
    int free = fixture.freePermits();
    EntryCursor items = fixture.open("Cities").items();
    List<Entry> read = new ArrayList<>();
    InternalException error =
        assertThrows(
            InternalException.class,
            () -> {
              for (Entry entry = items.next(); entry != null; entry = items.next()) {
                read.add(entry);
              }
            });
    assertTrue(error.getMessage().contains("cannot be read"), error.getMessage());
    assertEquals(free, fixture.freePermits(), "[PG-7/freed] the error has freed the permit");
    assertEquals(50, read.size(), "the pages before the invalid entry were delivered");
    assertNull(items.next());
  }

  @Test
  @Tag("PG-8")
  void omitsIndexWithMissingRelation() {
    fixture.execute("DROP TABLE " + TableFixture.relation(table, Spaces.FIRST_INDEX));
    try (TableSnapshot snapshot = fixture.open("Cities")) {
      assertEquals(
          List.of(),
          TableSnapshots.definition(snapshot.table()).indexes(),
          "[PG-8/left-out] an index whose relation is missing is not described");
    }
  }

  @Test
  @Tag("PG-9")
  @Tag("SNAP-5")
  void streamsUnorderedWithoutKeyIndex() {
    fixture.load(table, 50, 100, 10);
    fixture.load(table, 0, 50, 10);
    String relation = TableFixture.relation(table, Spaces.ITEMS);
    fixture.execute(
        "ALTER TABLE "
            + relation
            + " DROP CONSTRAINT "
            + relation.replace("stillpoint.", "")
            + "_pkey");
    try (TableSnapshot snapshot = fixture.open("Cities")) {
      assertFalse(snapshot.keyOrdered(), "[PG-9/unordered] no order is claimed without its index");
      List<Entry> entries = TableFixture.drain(snapshot.items());
      assertEquals(100, entries.size());
      assertEquals(100, entries.stream().map(Entry::key).distinct().count());
    }
  }

  @Test
  @Tag("SNAP-2")
  void closeAbortsBlockedFetch() throws Exception {
    fixture.load(table, 0, 100, 10);
    int free = fixture.freePermits();
    TableSnapshot snapshot = fixture.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    steps.injectedSql = "SELECT pg_sleep(60)";
    CompletableFuture<List<Entry>> fetch =
        CompletableFuture.supplyAsync(() -> TableFixture.drain(items));
    assertTrue(steps.fetching.await(20, TimeUnit.SECONDS), "the fetch starts within 20 s");
    CompletableFuture<Void> closed = CompletableFuture.runAsync(snapshot::close);
    assertDoesNotThrow(
        () -> closed.get(5, TimeUnit.SECONDS),
        "[SNAP-2/close-during-fetch] close does not wait for a fetch");
    assertEquals(free, fixture.freePermits());
    Exception ended = assertThrows(Exception.class, () -> fetch.get(5, TimeUnit.SECONDS));
    assertEquals(SnapshotExpiredException.class, ended.getCause().getClass());
  }

  /** Simulates a database that stops responding without closing the connection. */
  @Test
  @Tag("SNAP-2")
  void expiresWhenPageTimesOut() {
    fixture.load(table, 0, 20, 10);
    int free = fixture.freePermits();
    steps.timeout = Duration.ofSeconds(1);
    EntryCursor items = fixture.open("Cities").items();
    items.next();
    steps.injectedSql = "SELECT pg_sleep(20)";
    SnapshotExpiredException ended =
        assertThrows(
            SnapshotExpiredException.class,
            () -> TableFixture.drain(items),
            "[SNAP-2/silent] a fetch times out");
    assertTrue(ended.getMessage().contains("did not return a page"), ended.getMessage());
    assertEquals(free, fixture.freePermits());
  }

  /** These pages reach the byte limit before the row limit. */
  @Test
  @Tag("SNAP-7")
  void readsLargeItemsCompletely() {
    fixture.load(table, 0, 40, 10);
    fixture.load(table, 40, 70, 400 << 10);
    List<Entry> entries = TableFixture.drain(fixture.open("Cities").items());
    assertEquals(70, entries.size());
    for (int i = 0; i < 70; i++) {
      assertEquals(String.format("%08d", i), entries.get(i).key().partition().utf8());
      assertEquals((i < 40 ? 10 : 400 << 10) + 9, entries.get(i).value().length());
    }
  }

  /** Fetching all 100 rows with their values would take 40 MB. */
  @Test
  @Tag("SNAP-7")
  void doesNotPrefetchLargeValues() {
    steps.maxEntries = 1000;
    for (int i = 0; i < 100; i += 10) {
      fixture.load(table, i, i + 10, 400 << 10);
    }
    long before = usedMemory();
    try (EntryCursor items = fixture.open("Cities").items()) {
      items.next();
      long megabytes = (usedMemory() - before) >> 20;
      assertTrue(
          megabytes < 20,
          () ->
              "[SNAP-7/flat] a page holds at most 2 MB plus one item; seen: "
                  + megabytes
                  + " MB in use");
    }
  }

  private static long usedMemory() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
