package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.FaultProxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that orphans are found and reclaimed, and that other relations never are. */
@Tag("DROP-11")
@Tag("ci")
class OrphansTest {
  /** A lower bound on the statements of a creation. */
  private static final int MIN_STATEMENTS = 3;

  private final FaultProxy proxy = new FaultProxy();
  final TableFixture fixture = new TableFixture(StepListener.NONE, layout(), proxy.port());

  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    fixture.close();
    proxy.close();
  }

  /** Creates a table and deletes its catalog row, as restoring an older catalog would. */
  StoredTable createOrphaned(String name) {
    StoredTable table = fixture.create(name);
    fixture.load(table, 0, 20, 10);
    TestServer.execute(
        fixture.catalog, "DELETE FROM stillpoint.tables WHERE id = '" + table.id() + "'");
    return table;
  }

  static List<String> relations(StoredTable table) {
    String items = TableFixture.relation(table, Spaces.ITEMS).substring("stillpoint.".length());
    String base = items.substring(0, items.length() - "items".length());
    return List.of(items, base + "other", base + "x" + Spaces.FIRST_INDEX);
  }

  private List<String> allRelations() throws SQLException {
    List<String> names = new ArrayList<>();
    try (Connection connection = TestServer.connect(fixture.database);
        Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT tablename FROM pg_tables WHERE tablename LIKE 't\\_%'")) {
      while (rows.next()) {
        names.add(rows.getString(1));
      }
    }
    return names;
  }

  private List<String> orphans() {
    return fixture.storage().diagnostics().orphans(TableFixture.defaultDeadline()).stream()
        .map(Orphan::name)
        .toList();
  }

  void assertItemCount(StoredTable table, int items, String message) {
    assertEquals(
        items,
        fixture
            .storage()
            .measure(table.at(), Spaces.ITEMS, TableFixture.defaultDeadline())
            .entries(),
        message);
  }

  @Test
  void findsAndReclaimsOnlyOrphans() throws Exception {
    StoredTable kept = fixture.create("Cities");
    fixture.load(kept, 0, 20, 10);
    assertEquals(List.of(), orphans());
    StoredTable orphaned = createOrphaned("Lost");
    assertEquals(
        relations(orphaned),
        orphans(),
        "[DROP-11/found] every relation of a table without a catalog row is listed");
    assertTrue(
        fixture.storage().diagnostics().orphans(TableFixture.defaultDeadline()).stream()
            .allMatch(orphan -> orphan.bytes() > 0));
    List<String> requested = new ArrayList<>(allRelations());
    requested.add("tables");
    assertEquals(
        relations(orphaned),
        fixture.storage().diagnostics().reclaim(requested, TableFixture.defaultDeadline()),
        "[DROP-11/kept] a relation that belongs to a table is kept even if requested");
    assertItemCount(kept, 20, "[DROP-11/kept] the other table keeps its items");
    assertEquals(relations(kept), allRelations().stream().sorted().toList());
    assertEquals(List.of(), orphans());
  }

  /** {@code pg_restore --clean} leaves the relations that were created after the dump. */
  @Test
  void rejectsCreationOverOrphansUntilReclaimed() {
    StoredTable lost = createOrphaned("Lost");
    TestServer.execute(fixture.database, "DELETE FROM stillpoint.fence");
    assertThrows(TableInUseException.class, () -> create(lost, lost.id(), "Lost"));
    assertEquals(relations(lost), orphans());

    fixture.storage().diagnostics().reclaim(relations(lost), TableFixture.defaultDeadline());
    NewTable again =
        new NewTable(lost.id(), lost.account(), lost.name(), lost.spaces(), lost.document(), 100);
    assertItemCount(
        fixture.storage().create(again, TableFixture.defaultDeadline()),
        0,
        "the new table is empty");
  }

  @Test
  void replacesIndexRelationLeftByRestore() {
    StoredTable table = fixture.create("Cities");
    fixture.load(table, 0, 20, 10);
    int index = Spaces.FIRST_INDEX + 1;
    TestServer.execute(
        fixture.database,
        "CREATE TABLE %s AS TABLE %s"
            .formatted(
                TableFixture.relation(table, index), TableFixture.relation(table, Spaces.ITEMS)));
    Set<Integer> spaces = new HashSet<>(table.spaces());
    spaces.add(index);
    StoredTable altered =
        fixture
            .storage()
            .alter(
                table.id(),
                table.revision(),
                table.document(),
                spaces,
                TableFixture.defaultDeadline());
    assertEquals(
        0,
        fixture.storage().measure(altered.at(), index, TableFixture.defaultDeadline()).entries());
    assertItemCount(altered, 20, "the items are kept");
  }

  /** Any other exception would break the contract and get the instance quarantined. */
  @Test
  void failsTransientlyWhileRestoreHasDroppedSchemaRelations() {
    StoredTable table = fixture.create("Cities");
    TestServer.execute(fixture.catalog, "DROP TABLE stillpoint.tables CASCADE");
    TestServer.execute(fixture.database, "DROP TABLE stillpoint.fence CASCADE");
    assertThrows(
        TransientException.class,
        () -> fixture.storage().describe(table.id(), TableFixture.defaultDeadline()));
    assertThrows(
        TransientException.class,
        () -> fixture.storage().measure(table.at(), Spaces.ITEMS, TableFixture.defaultDeadline()));
    assertThrows(TransientException.class, () -> fixture.load(table, 0, 1, 10));
  }

  @Test
  void keepsOrphanThatIsInUse() throws Exception {
    StoredTable orphaned = createOrphaned("Lost");
    try (Connection reader = TestServer.connect(fixture.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute(
          "LOCK TABLE " + TableFixture.relation(orphaned, Spaces.ITEMS) + " IN SHARE MODE");
      assertEquals(
          List.of(),
          fixture
              .storage()
              .diagnostics()
              .reclaim(relations(orphaned), TableFixture.defaultDeadline()));
    }
    assertEquals(relations(orphaned), orphans());
    assertEquals(
        relations(orphaned),
        fixture
            .storage()
            .diagnostics()
            .reclaim(relations(orphaned), TableFixture.defaultDeadline()));
  }

  /** Pauses a creation at each statement, and tries to list and reclaim its relations. */
  @Test
  void ignoresTableBeingCreated() throws Exception {
    StoredTable model = fixture.create("Model");
    int pausedAt = 0;
    for (int statement = 1; pausedAt == statement - 1; statement++) {
      String name = "Created" + statement;
      TableId id = TableId.random();
      proxy.arm(
          StatementFaultsTest.bytes(id),
          layout() == TestLayout.SHARED ? 1 : 2,
          statement,
          FaultProxy.Fault.HOLD);
      CompletableFuture<StoredTable> creating =
          CompletableFuture.supplyAsync(() -> create(model, id, name));
      while (!proxy.hasFired() && !creating.isDone()) {
        Thread.onSpinWait();
      }
      String at = "[DROP-11/creating] at statement " + statement + " of a creation";
      assertEquals(List.of(), orphans(), at);
      assertEquals(
          List.of(),
          fixture.storage().diagnostics().reclaim(allRelations(), TableFixture.defaultDeadline()),
          at);
      if (proxy.disarm()) {
        pausedAt = statement;
      }
      assertItemCount(creating.get(20, TimeUnit.SECONDS), 0, at);
    }
    assertTrue(pausedAt >= MIN_STATEMENTS, "paused at " + pausedAt + " statements only");
  }

  StoredTable create(StoredTable model, TableId id, String name) {
    return fixture
        .storage()
        .create(
            new NewTable(id, TableFixture.ACCOUNT, name, model.spaces(), model.document()),
            TableFixture.defaultDeadline());
  }

  @Test
  void ignoresConcurrentCreatesAndDeletes() throws Exception {
    StoredTable orphaned = createOrphaned("Lost");
    List<CompletableFuture<Void>> busy = new ArrayList<>();
    for (int client = 0; client < 3; client++) {
      String name = "Busy" + client;
      busy.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 10; i++) {
              StoredTable table = fixture.create(name);
              assertItemCount(table, 0, "[DROP-11/busy] a new table is intact");
              fixture.storage().delete(table.id(), TableFixture.defaultDeadline());
            }
          }));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(busy.toArray(CompletableFuture[]::new));
    while (!all.isDone()) {
      assertEquals(
          relations(orphaned), orphans(), "[DROP-11/busy] only the real orphans are listed");
      List<String> others = allRelations();
      others.removeAll(relations(orphaned));
      assertEquals(
          List.of(),
          fixture.storage().diagnostics().reclaim(others, TableFixture.defaultDeadline()));
    }
    all.get(20, TimeUnit.SECONDS);
  }
}
