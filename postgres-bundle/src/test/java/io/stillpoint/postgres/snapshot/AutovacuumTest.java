package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.postgres.LockWaits;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A worker of autovacuum has the table's items, and would for minutes: it lets go for whoever has
 * waited for it for {@code deadlock_timeout}, and for nobody sooner.
 */
class AutovacuumTest {
  private static final Duration SOON = Duration.ofSeconds(8);

  /** Its launcher looks each second, and goes by statistics that are told later. */
  private static final Duration COMING = Duration.ofMinutes(1);

  private Cities cities;
  private Deletes deletes;

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @BeforeAll
  static void lookEachSecond() {
    TestServer.execute("postgres", "ALTER SYSTEM SET autovacuum_naptime = '1s'");
    TestServer.execute("postgres", "SELECT pg_reload_conf()");
  }

  @AfterAll
  static void lookAsUsual() {
    TestServer.execute("postgres", "ALTER SYSTEM RESET autovacuum_naptime");
    TestServer.execute("postgres", "SELECT pg_reload_conf()");
  }

  private void start(Function<String, Address> address) {
    cities = new Cities(StepListener.NONE, layout(), address);
    deletes = new Deletes(cities);
  }

  @AfterEach
  void close() {
    cities.close();
  }

  /**
   * How many workers have a relation of a table's items.
   *
   * @param relation the column of {@code pg_class} that has it
   */
  private long workers(StoredTable table, String relation) throws SQLException {
    return deletes.count(
        "SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)"
            + " WHERE l.granted AND a.backend_type = 'autovacuum worker'"
            + " AND l.mode = 'ShareUpdateExclusiveLock' AND l.relation = (SELECT "
            + relation
            + " FROM pg_class WHERE oid = to_regclass('"
            + Cities.relation(table, 0)
            + "'))");
  }

  /** A table whose items a worker has. */
  private StoredTable vacuumed() throws SQLException {
    StoredTable table = cities.create("Cities");
    vacuum(table, "oid", "", 1_000);
    return table;
  }

  /** Has a worker come that rests for 0.1 s after each page. */
  private void vacuum(StoredTable table, String relation, String prefix, int valueBytes)
      throws SQLException {
    String items = Cities.relation(table, 0);
    cities.execute(
        "ALTER TABLE %1$s SET (%2$sautovacuum_vacuum_insert_threshold = 0,".formatted(items, prefix)
            + " %1$sautovacuum_vacuum_insert_scale_factor = 0,".formatted(prefix)
            + " %1$sautovacuum_vacuum_cost_limit = 1,".formatted(prefix)
            + " %1$sautovacuum_vacuum_cost_delay = 100)".formatted(prefix));
    cities.execute(
        "INSERT INTO %s SELECT int4send(i), '', '', '', decode(repeat('00', %d), 'hex')"
                .formatted(items, valueBytes)
            + " FROM generate_series(1, %d) AS i".formatted(20_000_000 / valueBytes));
    Deadline deadline = Deadline.after(COMING);
    while (workers(table, relation) == 0) {
      assertFalse(deadline.hasPassed(), () -> "no worker of autovacuum came within " + COMING);
    }
  }

  /** Most roles may not see what kind of session another is. */
  @Test
  @Tag("DROP-7")
  void aDeletedTableIsNotKeptUntilItIsVacuumed() throws Exception {
    start(TestServer::plainAddress);
    StoredTable table = vacuumed();
    if (deletes.delete(table).isPresent()) {
      deletes.awaitGone(
          table.id(), SOON, "[DROP-7/autovacuum] a worker of autovacuum does not keep a table");
    }
    deletes.requireNothingLeft();
  }

  /** Values of 2 kB and more are in a relation apart, which is vacuumed by itself. */
  @Test
  @Tag("DROP-7")
  void aDeletedTableIsNotKeptUntilItsLargeValuesAreVacuumed() throws Exception {
    start(TestServer::plainAddress);
    StoredTable table = cities.create("Cities");
    cities.execute(
        "ALTER TABLE " + Cities.relation(table, 0) + " SET (autovacuum_enabled = false)");
    vacuum(table, "reltoastrelid", "toast.", 4_000);
    if (deletes.delete(table).isPresent()) {
      deletes.awaitGone(
          table.id(), SOON, "[DROP-7/autovacuum] a worker of autovacuum does not keep a table");
    }
    deletes.requireNothingLeft();
  }

  @Test
  @Tag("DDB-5")
  void aDefinitionIsChangedMeanwhileAndWritersGoOn() throws Exception {
    start(TestServer::address);
    StoredTable table = vacuumed();
    CompletableFuture<StoredTable> change =
        CompletableFuture.supplyAsync(
            () ->
                cities
                    .storage()
                    .alter(
                        table.id(),
                        table.revision(),
                        table.document(),
                        table.spaces(),
                        Deadline.after(SOON)));
    LockWaits.await(
        cities.database, "relation", 1, change, "[DDB-5/waits] a change waits for a vacuum");
    try (Connection writer = TestServer.connect(cities.database);
        Statement statement = writer.createStatement()) {
      statement.execute("SET lock_timeout = 300");
      writer.setAutoCommit(false);
      statement.execute("LOCK TABLE " + Cities.relation(table, 0) + " IN ROW EXCLUSIVE MODE");
      writer.rollback();
    } catch (SQLException e) {
      throw new AssertionError(
          "[DDB-5/writers] a change that waits for a vacuum holds no writer up; seen: " + e, e);
    }
    try {
      assertEquals(table.revision() + 1, change.get(20, TimeUnit.SECONDS).revision());
    } catch (ExecutionException e) {
      throw new AssertionError(
          "[DDB-5/autovacuum] a worker of autovacuum does not keep a definition; seen: " + e, e);
    }
  }
}
