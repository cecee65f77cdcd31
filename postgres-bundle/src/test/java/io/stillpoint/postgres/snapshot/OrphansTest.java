package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.Wire;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Data without a table is found and removed, and nothing else is. */
@Tag("DROP-11")
class OrphansTest {
  /** Fewer than a creation has. */
  private static final int LEAST_STATEMENTS = 3;

  private final Wire wire = new Wire();
  final Cities cities = new Cities(StepListener.NONE, layout(), wire.port());

  TestLayout layout() {
    return TestLayout.SHARED;
  }

  @AfterEach
  void close() {
    cities.close();
    wire.close();
  }

  /** A table whose row is gone, as where an older catalog was restored. */
  StoredTable lost(String name) {
    StoredTable table = cities.create(name);
    cities.load(table, 0, 20, 10);
    TestServer.execute(
        cities.catalog, "DELETE FROM stillpoint.tables WHERE id = '" + table.id() + "'");
    return table;
  }

  static List<String> relations(StoredTable table) {
    String items = Cities.relation(table, Spaces.ITEMS).substring("stillpoint.".length());
    String base = items.substring(0, items.length() - "items".length());
    return List.of(items, base + "other", base + "x" + Spaces.FIRST_INDEX);
  }

  private List<String> allRelations() throws SQLException {
    List<String> names = new ArrayList<>();
    try (Connection connection = TestServer.connect(cities.database);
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
    return cities.storage().diagnostics().orphans(Cities.soon()).stream()
        .map(Orphan::name)
        .toList();
  }

  void requireWhole(StoredTable table, int items, String promise) {
    assertEquals(
        items,
        cities.storage().measure(table.at(), Spaces.ITEMS, Cities.soon()).entries(),
        promise);
  }

  @Test
  void whatBelongsToNoTableIsFoundAndRemoved() throws Exception {
    StoredTable kept = cities.create("Cities");
    cities.load(kept, 0, 20, 10);
    assertEquals(List.of(), orphans());
    StoredTable lost = lost("Lost");
    assertEquals(relations(lost), orphans(), "[DROP-11/found] every relation of a lost table");
    assertTrue(
        cities.storage().diagnostics().orphans(Cities.soon()).stream()
            .allMatch(orphan -> orphan.bytes() > 0));
    List<String> asked = new ArrayList<>(allRelations());
    asked.add("tables");
    assertEquals(
        relations(lost),
        cities.storage().diagnostics().reclaim(asked, Cities.soon()),
        "[DROP-11/kept] what belongs to a table stays, whoever names it");
    requireWhole(kept, 20, "[DROP-11/kept] a table has its items");
    assertEquals(relations(kept), allRelations().stream().sorted().toList());
    assertEquals(List.of(), orphans());
  }

  /** Somebody reads it: that is said, and it stays. */
  @Test
  void whatIsInUseStays() throws Exception {
    StoredTable lost = lost("Lost");
    try (Connection reader = TestServer.connect(cities.database);
        Statement statement = reader.createStatement()) {
      reader.setAutoCommit(false);
      statement.execute("LOCK TABLE " + Cities.relation(lost, Spaces.ITEMS) + " IN SHARE MODE");
      assertEquals(
          List.of(), cities.storage().diagnostics().reclaim(relations(lost), Cities.soon()));
    }
    assertEquals(relations(lost), orphans());
    assertEquals(
        relations(lost), cities.storage().diagnostics().reclaim(relations(lost), Cities.soon()));
  }

  /** At each statement of a creation, its relations are looked at and asked for. */
  @Test
  void aTableThatIsBeingCreatedIsNeverNamed() throws Exception {
    StoredTable model = cities.create("Model");
    int heldAt = 0;
    for (int statement = 1; heldAt == statement - 1; statement++) {
      String name = "Created" + statement;
      TableId id = TableId.random();
      wire.arm(
          BoundariesTest.bytes(id),
          layout() == TestLayout.SHARED ? 1 : 2,
          statement,
          Wire.Fault.HOLD);
      CompletableFuture<StoredTable> creating =
          CompletableFuture.supplyAsync(() -> create(model, id, name));
      while (!wire.hasFired() && !creating.isDone()) {
        Thread.onSpinWait();
      }
      String at = "[DROP-11/creating] at statement " + statement + " of a creation";
      assertEquals(List.of(), orphans(), at);
      assertEquals(
          List.of(), cities.storage().diagnostics().reclaim(allRelations(), Cities.soon()), at);
      if (wire.disarm()) {
        heldAt = statement;
      }
      requireWhole(creating.get(20, TimeUnit.SECONDS), 0, at);
    }
    assertTrue(heldAt >= LEAST_STATEMENTS, "held at " + heldAt + " statements only");
  }

  StoredTable create(StoredTable model, TableId id, String name) {
    return cities
        .storage()
        .create(
            new NewTable(id, Cities.ACCOUNT, name, model.spaces(), model.document()),
            Cities.soon());
  }

  /** Tables come and go all the time; who is looked for is always the same. */
  @Test
  void tablesThatComeAndGoAreNeverNamed() throws Exception {
    StoredTable lost = lost("Lost");
    List<CompletableFuture<Void>> busy = new ArrayList<>();
    for (int client = 0; client < 3; client++) {
      String name = "Busy" + client;
      busy.add(
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 10; i++) {
                  StoredTable table = cities.create(name);
                  requireWhole(table, 0, "[DROP-11/busy] a new table is there");
                  cities.storage().delete(table.id(), Cities.soon());
                }
              }));
    }
    CompletableFuture<Void> all = CompletableFuture.allOf(busy.toArray(CompletableFuture[]::new));
    while (!all.isDone()) {
      assertEquals(relations(lost), orphans(), "[DROP-11/busy] only the lost one is named");
      List<String> others = allRelations();
      others.removeAll(relations(lost));
      assertEquals(List.of(), cities.storage().diagnostics().reclaim(others, Cities.soon()));
    }
    all.get(20, TimeUnit.SECONDS);
  }
}
