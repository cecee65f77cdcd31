package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.dynamodb.table.TableAdmin;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests behavior after an instance or the metadata store is restored from an older backup. */
class RestoredDatabaseTest {
  private static final String KEYS =
      "\"TableName\":\"FarAway\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]";

  private static final String CREATE = "{\"BillingMode\":\"PAY_PER_REQUEST\"," + KEYS + "}";

  /** After the restore, the cached revision is higher than the stored one. */
  @Test
  @Tag("RT-1")
  void servesTableRestoredToEarlierRevision() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend lost = TestBackend.inMemory();
        TestBackend older = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", lost);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      TableHandle known = engine.open("FarAway");
      assertTrue(known.revision() > 1, "activation advanced the revision");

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

      TableHandle now = engine.tables.latest(known.definition().name(), TestEngine.context());
      assertEquals(restored.revision(), now.revision(), "the handle has the restored revision");
      assertEquals(now, engine.open("FarAway"), "later requests use the refreshed handle");
    }
  }

  /** The name is registered, but no instance has the table. */
  @Test
  @Tag("RT-1")
  void failsClosedUntilLostTableIsForgotten() {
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
      assertEquals(ErrorType.RESOURCE_IN_USE, taken.type(), "the database may yet be restored");
      assertThrows(NeedsRecoveryException.class, () -> engine.delete("FarAway"));
      assertEquals(
          List.of("table/FarAway=forget DISCARDS_WRITES"), Remedies.offered(recovery(engine)));
      assertThrows(
          NeedsRecoveryException.class, () -> engine.describe("FarAway"), "a plan changes nothing");
      Remedies.apply(recovery(engine), "table/FarAway", "forget");
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
    }
  }

  /** The metadata store was restored to a time before the swap. */
  @Test
  @Tag("DROP-11")
  void reportsCopyFromUnknownSwapAsOrphan() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      TableId table = engine.open("FarAway").id();
      TableLocator locator = engine.deployment.get(TableLocator.class);
      LocatedTable copy = locator.describe("far", table, TestEngine.deadline()).orElseThrow();
      TableSwap swap = new TableSwap("forgotten", TableSwap.Role.MOVED, 1, "local");
      assertEquals(
          swap,
          locator.alter(copy, copy.definition().withSwap(swap), TestEngine.deadline()).swap());
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());
      Tables tables = engine.deployment.get(TableAdmin.class);
      List<String> orphans = List.of("FarAway/" + table);
      assertEquals(orphans, List.of(tables.orphans().get(0).name()));
      assertEquals(orphans, tables.reclaim("far", orphans));
      await("its name is free", () -> tryCreate(engine));
    }
  }

  @Test
  @Tag("DROP-11")
  void reportsAndReclaimsUnregisteredTable() {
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
      tables.set(engine.deployment.get(TableAdmin.class));
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      assertEquals(List.of(), whileCreated, "a table being created is not an orphan");
      assertEquals(List.of(), tables.get().orphans(), "a registered table is not an orphan");

      TableId table = engine.open("FarAway").id();
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());

      OrphanSummary orphan = tables.get().orphans().get(0);
      ServiceException taken = assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals(ErrorType.RESOURCE_IN_USE, taken.type());
      assertEquals("far", orphan.instance());
      assertEquals("FarAway/" + table, orphan.name());

      List<String> removed =
          tables.get().reclaim("far", List.of(orphan.name(), "FarAway/" + TableId.random()));
      assertEquals(List.of(orphan.name()), removed, "only the orphan is deleted");
      await("its name is free", () -> tryCreate(engine));
      engine.awaitStatus("FarAway", "ACTIVE");
      assertEquals(List.of(), tables.get().reclaim("far", List.of(orphan.name())));
      assertEquals(
          List.of(),
          tables.get().reclaim("far", List.of("FarAway/" + engine.open("FarAway").id())),
          "a registered table cannot be reclaimed");
    }
  }

  @Test
  @Tag("DROP-11")
  void adoptsButDoesNotReclaimProtectedOrphan() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE.replace("{\"Bill", "{\"DeletionProtectionEnabled\":true,\"Bill"));
      engine.awaitStatus("FarAway", "ACTIVE");
      TableId table = engine.open("FarAway").id();
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", table, TestEngine.deadline());
      Tables tables = engine.deployment.get(TableAdmin.class);
      OrphanSummary orphan = tables.orphans().get(0);
      assertEquals("", orphan.name(), "no command is offered that would delete it");
      assertTrue(
          orphan.problem().orElse("").startsWith("FarAway/" + table), orphan.problem().orElse(""));
      assertEquals(List.of(), tables.reclaim("far", List.of("FarAway/" + table)));
      assertEquals(
          List.of("table/FarAway=use-far CHOICE"),
          Remedies.offered(recovery(engine)),
          "the table may have been deleted on purpose");
      Remedies.apply(recovery(engine), "table/FarAway", "use-far");
      assertEquals(table, engine.open("FarAway").id());
      assertEquals(List.of(), recovery(engine).findings());
    }
  }

  private static TableFindings recovery(TestEngine engine) {
    return engine.deployment.get(TableFindings.class);
  }

  /** Returns false while the old table is still being dropped. */
  private static boolean tryCreate(TestEngine engine) {
    try {
      engine.create(CREATE);
      return true;
    } catch (ServiceException e) {
      assertEquals(ErrorType.RESOURCE_IN_USE, e.type());
      return false;
    }
  }

  /** A route with no lifetime must be confirmed on every use. */
  @Test
  @Tag("RT-1")
  void servesExpiredRouteOnlyIfRegistryConfirmsItOrIsUnavailable() {
    try (TestBackend home = TestBackend.inMemory();
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      AtomicReference<String> homeName = new AtomicReference<>("local");
      TestDeployment other = TestDeployment.on(engine.backends, homeName::get);
      TableDirectory routes = other.create(TableDirectory.class, Duration.ZERO);
      Supplier<TableHandle> open = () -> routes.resolve("FarAway", TestEngine.context());
      TableHandle handle = open.get();
      assertNull(routes.cached(TestEngine.ACCOUNT, "FarAway"));
      engine.registry.remove(TestEngine.ACCOUNT, "FarAway", handle.id(), TestEngine.deadline());
      homeName.set("unavailable");
      assertEquals(handle, open.get());
      homeName.set("local");
      assertThrows(ServiceException.class, open::get);
    }
  }
}
