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
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.postgres.TestServer;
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

/** A snapshot's transaction: what it holds, what it keeps out, and how it ends. */
class OneTransactionTest {
  /** Runs another statement before a fetch where it is told to. */
  private static final class Disturbed implements StepListener {
    private final CountDownLatch fetching = new CountDownLatch(1);
    private volatile String first;
    private volatile int most = 10;
    private Duration patience = NONE.pageTimeout();

    @Override
    public int pageEntries() {
      return most;
    }

    @Override
    public Duration pageTimeout() {
      return patience;
    }

    @Override
    public void beforeFetch(Session session) throws SQLException {
      if (first != null) {
        fetching.countDown();
        session.execute(first);
      }
    }
  }

  private final Disturbed steps = new Disturbed();
  private final Cities cities = new Cities(steps, layout());

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  private final StoredTable table = cities.create("Cities");

  @AfterEach
  void close() {
    cities.close();
  }

  /**
   * What open transactions hold, as 'relation mode' or 'type mode'. A session that the pool begins
   * meanwhile, or autovacuum, holds locks too; neither is one that waits for its next command.
   */
  private Set<String> locks() throws SQLException {
    Set<String> locks = new HashSet<>();
    try (Connection connection = TestServer.connect(cities.database);
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT coalesce(c.relname, l.locktype) || ' ' || l.mode FROM pg_locks l"
                    + " LEFT JOIN pg_class c ON c.oid = l.relation"
                    + " JOIN pg_stat_activity a USING (pid)"
                    + " WHERE a.datname = current_database() AND a.state = 'idle in transaction'");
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
  void itHoldsTheRelationsAgainstDropsAndNothingElse() throws Exception {
    cities.load(table, 0, 100, 10);
    TableSnapshot snapshot = cities.open("Cities");
    EntryCursor items = snapshot.items();
    assertTrue(snapshot.keyOrdered());
    assertEquals("pg_current_snapshot", snapshot.marker().kind());
    assertTrue(snapshot.marker().text().matches("\\d+:\\d+:[\\d,]*"), snapshot.marker()::text);
    items.next();
    String relation = Cities.relation(table, Spaces.ITEMS).replace("stillpoint.", "");
    Set<String> held = locks();
    assertTrue(held.contains(relation + " AccessShareLock"), held::toString);
    for (String lock : held) {
      assertTrue(
          lock.endsWith(" AccessShareLock") || lock.equals("virtualxid ExclusiveLock"),
          () -> "[PG-3/locks] it holds no lock that a writer waits for; seen: " + lock);
    }
    assertEquals(99, Cities.drain(items).size());
    assertEquals(Set.of(), locks(), "the fetch that shows the end has ended the transaction");
  }

  @Test
  @Tag("PG-4")
  void halfOfTheConnectionsAreForSnapshots() {
    cities.load(table, 0, 100, 10);
    List<TableSnapshot> open = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      open.add(cities.open("Cities"));
    }
    LimitExceededException refusal =
        assertThrows(LimitExceededException.class, () -> cities.open("Cities"));
    assertTrue(refusal.getMessage().contains("5 snapshots"), refusal.getMessage());
    for (int i = 0; i < 50; i++) {
      cities.load(table, i, i + 1, 10);
    }
    open.remove(0).close();
    open.add(cities.open("Cities"));
    open.forEach(TableSnapshot::close);
    assertEquals(5, cities.freePermits());
  }

  @Test
  @Tag("PG-4")
  void ofTenOpensAtOnceHalfAreRefusedAtOnce() throws Exception {
    List<CompletableFuture<TableSnapshot>> opens = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      opens.add(CompletableFuture.supplyAsync(() -> cities.open("Cities")));
    }
    int refused = 0;
    for (CompletableFuture<TableSnapshot> open : opens) {
      try {
        open.get(20, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        assertEquals(LimitExceededException.class, e.getCause().getClass());
        refused++;
      }
    }
    assertEquals(5, refused, "[PG-4/at-once] five of ten opens at once succeed, and none waits");
    opens.stream().filter(o -> !o.isCompletedExceptionally()).forEach(o -> o.join().close());
    assertEquals(5, cities.freePermits());
  }

  /** A standby's conflict, and what PostgreSQL 16 and older call a snapshot that is too old. */
  @ParameterizedTest
  @ValueSource(strings = {"40001", "72000"})
  @Tag("PG-7")
  void whatTheServerTakesBackIsExpired(String state) {
    cities.load(table, 0, 100, 10);
    EntryCursor items = cities.open("Cities").items();
    items.next();
    int free = cities.freePermits();
    steps.first =
        "DO $$ BEGIN RAISE EXCEPTION 'taken back' USING ERRCODE = '" + state + "'; END $$";
    assertThrows(
        SnapshotExpiredException.class,
        () -> Cities.drain(items),
        "[PG-7/taken-back] a snapshot that the server discards is expired");
    assertEquals(free + 1, cities.freePermits());
    assertNull(items.next());
  }

  @Test
  @Tag("PG-7")
  void aSessionThatIsEndedExpiresTheSnapshotOnce() {
    cities.load(table, 0, 100, 10);
    int free = cities.freePermits();
    TableSnapshot snapshot = cities.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    TestServer.execute(
        "postgres",
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '"
            + cities.database
            + "'");
    assertThrows(
        SnapshotExpiredException.class,
        () -> Cities.drain(items),
        "[PG-7/expired] a snapshot whose session was ended is expired");
    assertEquals(free, cities.freePermits());
    assertNull(items.next());
    snapshot.close();
    assertEquals(100, Cities.drain(cities.open("Cities").items()).size());
  }

  @Test
  @Tag("PG-7")
  void anEntryThatCannotBeReadEndsTheStreamWithThatError() {
    cities.load(table, 0, 100, 10);
    cities.execute(
        "INSERT INTO "
            + Cities.relation(table, Spaces.ITEMS)
            + " VALUES ('\\x3030303030303530', '', '', '\\x"
            + "00".repeat(16)
            + "', '')");
    int free = cities.freePermits();
    EntryCursor items = cities.open("Cities").items();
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
    assertEquals(free, cities.freePermits(), "[PG-7/freed] the error has freed the permit");
    assertEquals(50, read.size(), "whole pages came before");
    assertNull(items.next());
  }

  @Test
  @Tag("PG-8")
  void anIndexWithoutItsRelationIsLeftOut() {
    cities.execute("DROP TABLE " + Cities.relation(table, Spaces.FIRST_INDEX));
    try (TableSnapshot snapshot = cities.open("Cities")) {
      assertEquals(
          List.of(),
          TableSnapshots.definition(snapshot.table()).indexes(),
          "[PG-8/left-out] an index whose relation is missing is not described");
    }
  }

  @Test
  @Tag("PG-9")
  @Tag("SNAP-5")
  void withoutTheIndexItStreamsUnorderedAndComplete() {
    cities.load(table, 50, 100, 10);
    cities.load(table, 0, 50, 10);
    String relation = Cities.relation(table, Spaces.ITEMS);
    cities.execute(
        "ALTER TABLE "
            + relation
            + " DROP CONSTRAINT "
            + relation.replace("stillpoint.", "")
            + "_p_d_key");
    try (TableSnapshot snapshot = cities.open("Cities")) {
      assertFalse(snapshot.keyOrdered(), "[PG-9/unordered] no order is claimed without its index");
      List<Entry> entries = Cities.drain(snapshot.items());
      assertEquals(100, entries.size());
      assertEquals(100, entries.stream().map(Entry::key).distinct().count());
    }
  }

  @Test
  @Tag("SNAP-2")
  void closeEndsAFetchThatTheDatabaseDoesNotAnswer() throws Exception {
    cities.load(table, 0, 100, 10);
    int free = cities.freePermits();
    TableSnapshot snapshot = cities.open("Cities");
    EntryCursor items = snapshot.items();
    items.next();
    steps.first = "SELECT pg_sleep(60)";
    CompletableFuture<List<Entry>> fetch = CompletableFuture.supplyAsync(() -> Cities.drain(items));
    assertTrue(steps.fetching.await(20, TimeUnit.SECONDS), "the fetch is under way within 20 s");
    CompletableFuture<Void> closed = CompletableFuture.runAsync(snapshot::close);
    assertDoesNotThrow(
        () -> closed.get(5, TimeUnit.SECONDS),
        "[SNAP-2/close-during-fetch] close does not wait for a fetch");
    assertEquals(free, cities.freePermits());
    Exception ended = assertThrows(Exception.class, () -> fetch.get(5, TimeUnit.SECONDS));
    assertEquals(SnapshotExpiredException.class, ended.getCause().getClass());
  }

  /** As of a server that has vanished without a word. */
  @Test
  @Tag("SNAP-2")
  void aPageThatIsNeverAnsweredEndsTheSnapshot() {
    cities.load(table, 0, 20, 10);
    int free = cities.freePermits();
    steps.patience = Duration.ofSeconds(1);
    EntryCursor items = cities.open("Cities").items();
    items.next();
    steps.first = "SELECT pg_sleep(20)";
    SnapshotExpiredException ended =
        assertThrows(
            SnapshotExpiredException.class,
            () -> Cities.drain(items),
            "[SNAP-2/silent] a fetch does not wait for as long as the database likes");
    assertTrue(ended.getMessage().contains("not answered with a page"), ended.getMessage());
    assertEquals(free, cities.freePermits());
  }

  /** A page is bounded by its bytes too, however many rows it may have. */
  @Test
  @Tag("SNAP-7")
  void largeItemsComeInSmallPages() {
    cities.load(table, 0, 40, 10);
    cities.load(table, 40, 70, 400 << 10);
    List<Entry> entries = Cities.drain(cities.open("Cities").items());
    assertEquals(70, entries.size());
    for (int i = 0; i < 70; i++) {
      assertEquals(String.format("%08d", i), entries.get(i).key().partition().utf8());
      assertEquals((i < 40 ? 10 : 400 << 10) + 9, entries.get(i).value().length());
    }
  }

  /** A fetch of a hundred rows would be 40 MB if it had their values. */
  @Test
  @Tag("SNAP-7")
  void theCursorIsNotAheadByItsLargeItems() {
    steps.most = 1000;
    for (int i = 0; i < 100; i += 10) {
      cities.load(table, i, i + 10, 400 << 10);
    }
    long before = usedMemory();
    try (EntryCursor items = cities.open("Cities").items()) {
      items.next();
      long megabytes = (usedMemory() - before) >> 20;
      assertTrue(
          megabytes < 20,
          () -> "[SNAP-7/flat] a page has 2 MB and an item; seen: " + megabytes + " MB in use");
    }
  }

  private static long usedMemory() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
