package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.protocol.error.ServiceException;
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

/** Swaps a table between SQLite and both PostgreSQL layouts, with writes between the steps. */
@Tag("RT-5")
@Tag("ci")
class PostgresSwapTest {
  /** The steps after which the test writes. None falls within the write pause. */
  private static final List<SwapStep> STEPS =
      List.of(SwapStep.CAPTURING, SwapStep.LOADED, SwapStep.VERIFIED, SwapStep.MOVED);

  private final List<String> databases =
      List.of(
          TestServer.createDatabase(), TestServer.createDatabase(), TestServer.createDatabase());

  @TempDir Path folder;

  private final Map<String, TestBackend> instances = new LinkedHashMap<>();
  private final Set<SwapStep> seenSteps = new HashSet<>();
  private final List<Integer> written = new ArrayList<>();
  private SwapServer server;

  @BeforeEach
  void start() {
    instances.put("local", TestBackend.inMemory());
    instances.put("left", TestBackend.inFile(folder.resolve("left.db")));
    instances.put("shared", TestBackend.onPostgres(TestAddresses.of(databases.get(0)), null));
    instances.put(
        "separate",
        TestBackend.onPostgres(
            TestAddresses.of(databases.get(1)), TestAddresses.of(databases.get(2))));
    server = new SwapServer(instances, this::write);
  }

  @AfterEach
  void stop() {
    server.close();
    instances.values().forEach(TestBackend::close);
    databases.forEach(TestServer::dropDatabase);
  }

  private void write(String table, SwapStep step) {
    if (STEPS.contains(step) && seenSteps.add(step)) {
      int from = 10 * written.size();
      server.writeAll(table, from);
      written.add(from);
    }
  }

  @Test
  void movesThroughBothPostgresLayoutsAndBack() {
    server.createWithItems("Music");
    String from = "left";
    for (String to : List.of("shared", "separate", "left")) {
      seenSteps.clear();
      server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false);
      await("the swap has cut over", () -> server.status("Music").isSettled());
      SwapSummary summary = server.status("Music");
      assertEquals(SwapSummary.State.CUT_OVER, summary.state(), summary::toString);
      assertEquals(STEPS.size(), seenSteps.size(), seenSteps::toString);
      assertEquals(to, server.servedBy("Music"));
      written.forEach(firstKey -> server.assertWritten("Music", firstKey));
      assertTrue(server.stored(from, "Music") != null, "the old copy is kept");
      server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
      server.awaitState("Music", "ENDED");
      assertNull(server.stored(from, "Music"));
      assertEquals(Map.of(), server.dump(to, "Music", Spaces.DIRTY));
      from = to;
    }
  }

  /** PostgreSQL keeps deleted-table records for the IDs of deleted tables. */
  @Test
  void returnsToInstanceThatDeletedItsCopy() {
    server.createWithItems("Music");
    for (String to : List.of("shared", "separate")) {
      for (int time = 1; time <= 2; time++) {
        server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), to, false);
        await("the swap has cut over", () -> server.status("Music").isSettled());
        assertEquals(
            SwapSummary.State.CUT_OVER,
            server.status("Music").state(),
            server.status("Music")::toString);
        assertEquals(to, server.servedBy("Music"));
        server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
        await("the table is back", () -> server.status("Music").cutovers() == 2);
        server.swaps.finish(SwapServer.ACCOUNT, List.of("Music"));
        server.awaitState("Music", "ENDED");
        assertNull(server.stored(to, "Music"));
      }
    }
  }

  /** A target's initial revision is the current time. Here the deleted copy's revision is later. */
  @Test
  void returnsToInstanceAfterClockWasSetBack() {
    server.createWithItems("Music");
    TableId id = server.stored("left", "Music").id();
    StorageEngine storage = instances.get("shared").storage();
    storage.create(
        copyOf("Music", Instant.now().plus(Duration.ofDays(400)).toEpochMilli()),
        defaultDeadline());
    storage.delete(id, defaultDeadline());
    await("the copy is gone", () -> storage.describe(id, defaultDeadline()).isEmpty());
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "shared", false);
    await("the swap has cut over", () -> server.status("Music").isSettled());
    assertEquals(
        SwapSummary.State.CUT_OVER,
        server.status("Music").state(),
        server.status("Music")::toString);
    assertEquals("shared", server.servedBy("Music"));
  }

  /** The target instance is private to each server. */
  @Test
  void rejectsTargetUnreachableByOtherServers() {
    Map<String, TestBackend> backends = new LinkedHashMap<>();
    String database = TestServer.createDatabase();
    Address home = TestAddresses.of(database);
    try (TestBackend local = TestBackend.onPostgres(home, null);
        TestBackend left = TestBackend.inMemory();
        TestBackend own = TestBackend.inMemory()) {
      backends.put("local", local);
      backends.put("left", left);
      backends.put("own", own);
      try (SwapServer one = new SwapServer(backends, (table, step) -> {})) {
        one.createWithItems("Music");
        try (TestBackend other = TestBackend.onPostgres(home, null)) {
          List<String> violations =
              one.swaps.plan(SwapServer.ACCOUNT, List.of("Music"), "own", false).get(0).blockers();
          assertEquals(
              List.of(
                  "Other servers share the metadata store and would not find a table on 'own', "
                      + "which is private to each server."),
              violations);
          assertTrue(other.tables().isEmpty());
        }
        one.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "own", false);
        one.awaitState("Music", "CUT_OVER");
        one.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
        one.awaitState("Music", "CUT_OVER");

        // The next move back would lead to the private instance again.
        try (TestBackend other = TestBackend.onPostgres(home, null)) {
          AdminException refusal =
              assertThrows(
                  AdminException.class, () -> one.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
          assertTrue(
              refusal.getMessage().contains("would not find a table on 'own'"),
              refusal.getMessage());
          assertTrue(other.tables().isEmpty());
        }
      }
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  /** Builds the target that an earlier swap would have created. */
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

  private static Deadline defaultDeadline() {
    return Deadline.after(SwapServer.TIMEOUT);
  }

  /** Simulates a crash between the commits of a table creation. */
  @Test
  void recreatesPartiallyCreatedTarget() {
    server.createWithItems("Music");
    instances.get("separate").storage().create(copyOf("Music", 5), defaultDeadline());
    TestServer.execute(databases.get(2), "UPDATE stillpoint.tables SET state = 'CREATING'");
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "separate", false);
    await("the swap has cut over", () -> server.status("Music").isSettled());
    assertEquals(
        SwapSummary.State.CUT_OVER,
        server.status("Music").state(),
        server.status("Music")::toString);
    assertEquals("separate", server.servedBy("Music"));
    written.forEach(firstKey -> server.assertWritten("Music", firstKey));
  }

  @Test
  void catchesUpSqliteCopyOnSwapBack() {
    server.createWithItems("Music");
    server.swaps.begin(SwapServer.ACCOUNT, List.of("Music"), "shared", false);
    server.awaitState("Music", "CUT_OVER");
    server.writeAll("Music", 300);
    assertTrue(server.status("Music").changedKeys().orElseThrow() >= 5);
    server.swaps.back(SwapServer.ACCOUNT, List.of("Music"));
    await("the table is back", () -> server.status("Music").cutovers() == 2);
    assertEquals("left", server.servedBy("Music"));
    server.assertCopiesEqual("Music", "left", "shared");
    server.assertWritten("Music", 300);
    written.forEach(firstKey -> server.assertWritten("Music", firstKey));
  }

  @Test
  void abortFreesNameOfPartiallyCreatedTarget() {
    server.create("Music");
    instances.get("separate").storage().create(copyOf("Music", 5), defaultDeadline());
    TestServer.execute(databases.get(2), "UPDATE stillpoint.tables SET state = 'CREATING'");
    server.close();
    server =
        new SwapServer(
            instances,
            (table, step) -> {
              if (step == SwapStep.CAPTURING) {
                server.swaps.abort(SwapServer.ACCOUNT, List.of(table));
              }
            });
    server.swap("Music", "separate");
    server.awaitState("Music", "ENDED");
    NewTable sameName =
        new NewTable(TableId.random(), SwapServer.ACCOUNT, "Music", Set.of(), Bytes.EMPTY);
    assertEquals(
        sameName.id(),
        instances.get("separate").storage().create(sameName, defaultDeadline()).id());
  }

  @Test
  void recoversAfterDatabaseIsRecreatedUnderRunningServer() {
    server.createWithItems("Music");
    server.swap("Music", "shared");
    server.awaitState("Music", "CUT_OVER");
    TestServer.dropDatabase(databases.get(0));
    TestServer.execute("postgres", "CREATE DATABASE " + databases.get(0));
    assertThrows(
        AdminException.class, () -> server.swaps.back(SwapServer.ACCOUNT, List.of("Music")));
    await(
        "the instance has reconnected",
        () -> {
          Client.Reply reply = server.client.send("Scan", "{'TableName':'Music'}");
          assertEquals(503, reply.status(), reply::text);
          assertFalse(reply.message().contains("recovery_epoch"), reply::text);
          return reply.message().contains("needs recovery");
        });
    // Once the server notices the loss, it withdraws the instance briefly, which outdates a plan.
    await(
        "the instance has been admitted again",
        () -> {
          try {
            server.deployment.timelines.review("shared", defaultDeadline());
          } catch (ServiceException withdrawn) {
            return false;
          }
          return server.backends.isServing("shared");
        });
    assertNotEquals(
        "another",
        instances.get("shared").storage().join("another", defaultDeadline()),
        "the new database has joined the deployment");
    server.recover("Music", "use-left");
    server.swap("Music", "shared");
    server.awaitState("Music", "CUT_OVER");
    server.assertCopiesEqual("Music", "shared", "left");
  }
}
