package io.stillpoint.engine.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.admin.impl.TableAdminService;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.lifecycle.TableLifecycle;
import io.stillpoint.engine.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableSwap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance's database, or the home instance's, was put back to an older time. */
class RestoredDatabaseTest {
  private static final String KEYS =
      "\"TableName\":\"FarAway\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]";

  private static final String CREATE = "{\"BillingMode\":\"PAY_PER_REQUEST\"," + KEYS + "}";

  /** The revision that the server knows is then greater than the one that counts. */
  @Test
  @Tag("RT-1")
  void aTableThatWasAlteredSinceTheBackupServes() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend lost = TestBackend.inMemory();
        TestBackend older = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", lost);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      TableHandle known = engine.open("FarAway");
      assertTrue(known.revision() > 1, "it was altered when it became active");

      StoredTable backup = lost.storage().describe(known.id(), TestEngine.deadline()).orElseThrow();
      engine.backends.services().removeStorage(lost.storage());
      engine.backends.services().removeCoordination(lost.coordination());
      StoredTable restored =
          older
              .storage()
              .create(
                  new NewTable(
                      backup.id(),
                      backup.account(),
                      backup.name(),
                      known.definition().spaces(),
                      backup.document()),
                  TestEngine.deadline());
      engine.addAndAwait("far", older);

      TableHandle now = engine.tables.reopen(known, TestEngine.deadline());
      assertEquals(
          restored.revision(),
          now.revision(),
          "it is called by the revision that the instance has");
      assertEquals(now, engine.open("FarAway"), "and so are the next requests");
    }
  }

  /** The home instance knows a table that no instance has. */
  @Test
  @Tag("RT-1")
  void theNameOfATableThatIsNowhereIsFreeOnceItIsDeleted() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend lost = TestBackend.inMemory();
        TestBackend older = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", lost);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      engine.backends.services().removeStorage(lost.storage());
      engine.backends.services().removeCoordination(lost.coordination());
      engine.addAndAwait("far", older);

      ServiceException taken = assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals(ErrorType.RESOURCE_IN_USE, taken.type(), "its database may come back");
      ServiceException gone = assertThrows(ServiceException.class, () -> engine.delete("FarAway"));
      assertEquals(ErrorType.RESOURCE_NOT_FOUND, gone.type());
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
    }
  }

  /** Both were put back to before the swap, or the home instance alone. */
  @Test
  @Tag("DROP-11")
  void aSideOfASwapThatNobodyKnowsIsAnOrphan() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      TableId table = engine.open("FarAway").id();
      TableLocator sides = new TableLocator(engine.backends);
      LocatedTable side = sides.describe("far", table, TestEngine.deadline()).orElseThrow();
      TableSwap swap = new TableSwap("forgotten", TableSwap.Role.MOVED, 1, "local");
      assertEquals(swap, sides.alter(side, swap, TestEngine.deadline()).swap());
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());
      Tables tables =
          new TableAdminService(
              engine.registry, engine.tables, engine.operations, engine.control, engine.backends);
      List<String> orphans = List.of("FarAway/" + table);
      assertEquals(orphans, List.of(awaitOrphan(engine, tables).data()));
      TestEngine.await(
          "it goes when the operator says so",
          () -> {
            engine.tables.invalidate(TestEngine.ACCOUNT, "FarAway");
            return tables.reclaim("far", orphans).equals(orphans);
          });
      TestEngine.await("its name is free", () -> isCreated(engine));
    }
  }

  /** Its instance has a table that the home instance does not know, or not any more. */
  @Test
  @Tag("DROP-11")
  void aTableWithoutItsNameIsAnOrphan() {
    AtomicReference<Tables> tables = new AtomicReference<>();
    List<OrphanSummary> whileCreated = new ArrayList<>();
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine =
            TestEngine.on(
                home,
                step -> {
                  if (step == TableLifecycle.Step.BACKEND && tables.get() != null) {
                    whileCreated.addAll(tables.get().orphans());
                  }
                })) {
      engine.addAndAwait("far", far);
      tables.set(
          new TableAdminService(
              engine.registry, engine.tables, engine.operations, engine.control, engine.backends));
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      assertEquals(List.of(), whileCreated, "one that is being created has its intent");
      assertEquals(List.of(), tables.get().orphans(), "one that serves has its name");

      TableId table = engine.open("FarAway").id();
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());
      assertEquals(List.of(), tables.get().orphans(), "one that clients use goes on");
      assertEquals(List.of(), tables.get().reclaim("far", List.of("FarAway/" + table)));
      OrphanSummary orphan = awaitOrphan(engine, tables.get());
      ServiceException taken = assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals(ErrorType.RESOURCE_IN_USE, taken.type());
      assertEquals("far", orphan.instance());
      assertEquals("FarAway/" + table, orphan.data());

      List<String> removed = new ArrayList<>();
      TestEngine.await(
          "it goes when the operator says so",
          () -> {
            engine.tables.invalidate(TestEngine.ACCOUNT, "FarAway");
            List<String> named = List.of(orphan.data(), "FarAway/" + TableId.random());
            return removed.addAll(tables.get().reclaim("far", named));
          });
      assertEquals(List.of(orphan.data()), removed, "and nothing else does");
      TestEngine.await("its name is free", () -> isCreated(engine));
      engine.awaitStatus("FarAway", "ACTIVE");
      assertEquals(List.of(), tables.get().reclaim("far", List.of(orphan.data())));
      assertEquals(
          List.of(),
          tables.get().reclaim("far", List.of("FarAway/" + engine.open("FarAway").id())),
          "a table that has its name stays");
    }
  }

  @Test
  @Tag("DROP-11")
  void aProtectedTableStaysWithoutItsName() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE.replace("{\"Bill", "{\"DeletionProtectionEnabled\":true,\"Bill"));
      engine.awaitStatus("FarAway", "ACTIVE");
      TableId table = engine.open("FarAway").id();
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());
      Tables tables =
          new TableAdminService(
              engine.registry, engine.tables, engine.operations, engine.control, engine.backends);
      OrphanSummary orphan = awaitOrphan(engine, tables);
      assertEquals("", orphan.data(), "no command is offered that would delete it");
      assertTrue(orphan.problem().startsWith("FarAway/" + table), orphan.problem());
      assertEquals(List.of(), tables.reclaim("far", List.of("FarAway/" + table)));
      assertTrue(far.storage().describe(table, TestEngine.deadline()).isPresent());
    }
  }

  /**
   * What is listed once nobody knows the table's way any more, as after a restart: the end of its
   * creation may have looked it up once more.
   */
  private static OrphanSummary awaitOrphan(TestEngine engine, Tables tables) {
    AtomicReference<OrphanSummary> orphan = new AtomicReference<>();
    TestEngine.await(
        "the table is listed",
        () -> {
          engine.tables.invalidate(TestEngine.ACCOUNT, "FarAway");
          tables.orphans().forEach(orphan::set);
          return orphan.get() != null;
        });
    return orphan.get();
  }

  /** What is left of the old one goes in the background. */
  private static boolean isCreated(TestEngine engine) {
    try {
      engine.create(CREATE);
      return true;
    } catch (ServiceException e) {
      assertEquals(ErrorType.RESOURCE_IN_USE, e.type());
      return false;
    }
  }
}
