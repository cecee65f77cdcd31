package io.stillpoint.engine.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table goes from SQLite over both layouts of PostgreSQL and back, written to at each step. */
@Tag("RT-5")
class PostgresSwapTest {
  /** Those after which a write does not wait for the switch itself. */
  private static final List<SwapStep> STEPS =
      List.of(SwapStep.CAPTURING, SwapStep.LOADED, SwapStep.VERIFIED, SwapStep.MOVED);

  private final List<String> databases =
      List.of(
          TestServer.createDatabase(), TestServer.createDatabase(), TestServer.createDatabase());

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private final Set<SwapStep> met = new HashSet<>();
  private final List<Integer> written = new ArrayList<>();
  private SwapServer server;

  @BeforeEach
  void start() {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put("shared", TestBackend.onPostgres(TestServer.address(databases.get(0)), null));
    instances.put(
        "separate",
        TestBackend.onPostgres(
            TestServer.address(databases.get(1)), TestServer.address(databases.get(2))));
    server = new SwapServer(instances, this::write);
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
    databases.forEach(TestServer::dropDatabase);
  }

  private void write(String table, SwapStep step) {
    if (STEPS.contains(step) && met.add(step)) {
      int from = 10 * written.size();
      server.writeAll(table, from);
      written.add(from);
    }
  }

  @Test
  void aTableGoesOverBothLayoutsOfPostgresAndBack() {
    server.fill("Music");
    String from = "left";
    for (String to : List.of("shared", "separate", "left")) {
      met.clear();
      server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false);
      SwapServer.await("the table has changed sides", () -> server.status("Music").isSettled());
      SwapSummary held = server.status("Music");
      assertEquals("CUT_OVER", held.state(), held::toString);
      assertEquals(STEPS.size(), met.size(), met::toString);
      assertEquals(to, server.servedBy("Music"));
      written.forEach(place -> server.assertWritten("Music", place));
      assertTrue(server.stored(from, "Music") != null, "the side that it left is kept");
      server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
      server.awaitState("Music", "ENDED");
      assertNull(server.stored(from, "Music"));
      assertEquals(Map.of(), server.dump(to, "Music", Spaces.DIRTY));
      from = to;
    }
  }

  /** PostgreSQL remembers the ids of deleted tables. */
  @Test
  void aTableGoesAgainToWhereItWasDeleted() {
    server.fill("Music");
    for (String to : List.of("shared", "separate")) {
      for (int time = 1; time <= 2; time++) {
        server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false);
        SwapServer.await("the table has changed sides", () -> server.status("Music").isSettled());
        assertEquals("CUT_OVER", server.status("Music").state(), server.status("Music")::toString);
        assertEquals(to, server.servedBy("Music"));
        server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
        SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
        server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
        server.awaitState("Music", "ENDED");
        assertNull(server.stored(to, "Music"));
      }
    }
  }

  /** A copy's first revision is a time, and the deleted one's is greater. */
  @Test
  void aTableGoesAgainToWhereItWasDeletedThoughTheClockWasSetBack() {
    server.fill("Music");
    TableId id = server.stored("left", "Music").id();
    StorageEngine storage = instances.get("shared").storage();
    storage.create(
        copyOf("Music", Instant.now().plus(Duration.ofDays(400)).toEpochMilli()), soon());
    storage.delete(id, soon());
    SwapServer.await("the copy is gone", () -> storage.describe(id, soon()).isEmpty());
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "shared", false);
    SwapServer.await("the table has changed sides", () -> server.status("Music").isSettled());
    assertEquals("CUT_OVER", server.status("Music").state(), server.status("Music")::toString);
    assertEquals("shared", server.servedBy("Music"));
  }

  /** The other server has a database of its own under the target's name. */
  @Test
  void aTableDoesNotGoWhereOtherServersWouldNotFindIt() {
    Map<String, TestBackend> places = new LinkedHashMap<>();
    String database = TestServer.createDatabase();
    Address home = TestServer.address(database);
    try (TestBackend local = TestBackend.onPostgres(home, null);
        TestBackend left = TestBackend.inMemory();
        TestBackend own = TestBackend.inMemory()) {
      places.put("local", local);
      places.put("left", left);
      places.put("own", own);
      try (SwapServer one = new SwapServer(places, (table, step) -> {})) {
        one.fill("Music");
        try (TestBackend other = TestBackend.onPostgres(home, null)) {
          List<String> refusals =
              one.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), "own", false).get(0).refusals();
          assertEquals(
              List.of(
                  "Other servers have the same home instance, and would not find a table on 'own',"
                      + " which each server has for itself."),
              refusals);
          assertTrue(other.storage().tables(soon()).isEmpty());
        }
        one.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "own", false);
        one.awaitState("Music", "CUT_OVER");
      }
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  /** What an earlier swap would have made of a table. */
  private NewTable copyOf(String table, long revision) {
    LocatedTable source = LocatedTable.of("left", server.stored("left", table));
    TableDefinition copy =
        source.definition().withSwap(new TableSwap("earlier", TableSwap.Role.COPY, 0, "left"));
    return new NewTable(
        source.stored().id(),
        SwapServer.ACCOUNT,
        table,
        copy.spaces(),
        TableDocument.encode(copy),
        revision);
  }

  private static Deadline soon() {
    return Deadline.after(SwapServer.PATIENCE);
  }

  /** As a server leaves it that ends between the commits of a creation. */
  @Test
  void aCopyWhoseCreationWasCutOffIsMadeAnew() {
    server.fill("Music");
    instances.get("separate").storage().create(copyOf("Music", 5), soon());
    TestServer.execute(databases.get(2), "UPDATE stillpoint.tables SET state = 'CREATING'");
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "separate", false);
    SwapServer.await("the table has changed sides", () -> server.status("Music").isSettled());
    assertEquals("CUT_OVER", server.status("Music").state(), server.status("Music")::toString);
    assertEquals("separate", server.servedBy("Music"));
    written.forEach(place -> server.assertWritten("Music", place));
  }

  @Test
  void aTableGoesBackToSqliteByWhatWasWrittenSince() {
    server.fill("Music");
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "shared", false);
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 300);
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    SwapServer.await("the table is back", () -> server.status("Music").switches() == 2);
    assertEquals("left", server.servedBy("Music"));
    server.assertAlike("Music", "left", "shared");
    server.assertWritten("Music", 300);
    written.forEach(place -> server.assertWritten("Music", place));
  }
}
