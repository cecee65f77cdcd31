package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.database.Address;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests deletes and definition changes during a long autovacuum. PostgreSQL cancels the worker only
 * after a session has waited for it for {@code deadlock_timeout}.
 */
@Tag("ci")
class AutovacuumTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** The launcher runs every second, but the statistics it uses arrive with a delay. */
  private static final Duration WORKER_START_TIMEOUT = Duration.ofMinutes(1);

  private TableFixture fixture;
  private DropFixture drops;

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @BeforeAll
  static void shortenNaptime() {
    TestServer.execute("postgres", "ALTER SYSTEM SET autovacuum_naptime = '1s'");
    TestServer.execute("postgres", "SELECT pg_reload_conf()");
  }

  @AfterAll
  static void resetNaptime() {
    TestServer.execute("postgres", "ALTER SYSTEM RESET autovacuum_naptime");
    TestServer.execute("postgres", "SELECT pg_reload_conf()");
  }

  private void start(Function<String, Address> address) {
    fixture = new TableFixture(StepListener.NONE, layout(), address);
    drops = new DropFixture(fixture);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  /**
   * Counts the autovacuum workers that hold a lock on the table's items.
   *
   * @param relation {@code oid} for the items relation, or {@code reltoastrelid} for its TOAST
   *     relation
   */
  private long workers(StoredTable table, String relation) throws SQLException {
    return drops.count(
        "SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
            + " WHERE l.granted AND a.backend_type = 'autovacuum worker'"
            + " AND l.mode = 'ShareUpdateExclusiveLock' AND l.relation = (SELECT "
            + relation
            + " FROM pg_class WHERE oid = to_regclass('"
            + TableFixture.relation(table, 0)
            + "'))");
  }

  /** Creates a table and waits until autovacuum is processing its items. */
  private StoredTable createTableUnderVacuum() throws SQLException {
    StoredTable table = fixture.create("Cities");
    vacuum(table, "oid", "", 1_000);
    return table;
  }

  /** Triggers an autovacuum that sleeps 0.1 s after each page, and waits for it to start. */
  private void vacuum(StoredTable table, String relation, String prefix, int valueBytes)
      throws SQLException {
    String items = TableFixture.relation(table, 0);
    fixture.execute(
        "ALTER TABLE %1$s SET (%2$sautovacuum_vacuum_insert_threshold = 0,".formatted(items, prefix)
            + " %1$sautovacuum_vacuum_insert_scale_factor = 0,".formatted(prefix)
            + " %1$sautovacuum_vacuum_cost_limit = 1,".formatted(prefix)
            + " %1$sautovacuum_vacuum_cost_delay = 100)".formatted(prefix));
    fixture.execute(
        "INSERT INTO %s SELECT int4send(i), '', '', '', decode(repeat('00', %d), 'hex')"
                .formatted(items, valueBytes)
            + " FROM generate_series(1, %d) AS i".formatted(20_000_000 / valueBytes));
    Deadline deadline = Deadline.after(WORKER_START_TIMEOUT);
    while (workers(table, relation) == 0) {
      // Concurrent mutant runs share the server, and one that finishes resets the setting.
      if (drops.count("SELECT setting::int FROM pg_settings WHERE name = 'autovacuum_naptime'")
          > 1) {
        shortenNaptime();
      }
      assertFalse(
          deadline.hasPassed(),
          () -> "no autovacuum worker started within " + WORKER_START_TIMEOUT);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }

  /** Uses an unprivileged role, which cannot see the process type of other sessions. */
  @Test
  @Tag("DROP-7")
  void dropsTableDuringAutovacuum() throws Exception {
    start(TestAddresses::unprivileged);
    StoredTable table = createTableUnderVacuum();
    if (drops.delete(table).isPresent()) {
      drops.awaitDeleted(
          table.id(), TIMEOUT, "[DROP-7/autovacuum] autovacuum does not hold up a deferred drop");
    }
    drops.assertNothingLeft();
  }

  /** Values of about 2 kB or more are stored in a TOAST relation, which is vacuumed separately. */
  @Test
  @Tag("DROP-7")
  void dropsTableDuringToastAutovacuum() throws Exception {
    start(TestAddresses::unprivileged);
    StoredTable table = fixture.create("Cities");
    fixture.execute(
        "ALTER TABLE " + TableFixture.relation(table, 0) + " SET (autovacuum_enabled = false)");
    vacuum(table, "reltoastrelid", "toast.", 4_000);
    if (drops.delete(table).isPresent()) {
      drops.awaitDeleted(
          table.id(), TIMEOUT, "[DROP-7/autovacuum] autovacuum does not hold up a deferred drop");
    }
    drops.assertNothingLeft();
  }

  @Test
  @Tag("DDB-5")
  void altersTableDuringAutovacuumWithoutBlockingWriters() throws Exception {
    start(TestAddresses::of);
    StoredTable table = createTableUnderVacuum();
    CompletableFuture<StoredTable> change =
        CompletableFuture.supplyAsync(() ->
            fixture
                .storage()
                .alter(
                    table.id(),
                    table.revision(),
                    table.document(),
                    table.spaces(),
                    Deadline.after(TIMEOUT)));
    LockWaits.await(
        fixture.database, "relation", 1, change, "[DDB-5/waits] a change waits for a vacuum");
    try (Connection writer = TestServer.connect(fixture.database);
        Statement statement = writer.createStatement()) {
      statement.execute("SET lock_timeout = 300");
      writer.setAutoCommit(false);
      statement.execute("LOCK TABLE " + TableFixture.relation(table, 0) + " IN ROW EXCLUSIVE MODE");
      writer.rollback();
    } catch (SQLException e) {
      throw new AssertionError(
          "[DDB-5/writers] a change that waits for a vacuum does not block writers; seen: " + e, e);
    }
    try {
      assertTrue(change.get(20, TimeUnit.SECONDS).revision() > table.revision());
    } catch (ExecutionException e) {
      throw new AssertionError(
          "[DDB-5/autovacuum] autovacuum does not hold up a definition change; seen: " + e, e);
    }
  }
}
