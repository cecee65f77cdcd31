package io.stillpoint.engine.dynamodb.table;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests table listings and name reuse as instances are added and removed. */
@Tag("OPS-1")
@Tag("ci")
class TableAdminTest {
  private static final String CREATE =
      "{\"TableName\":\"FarAway\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";

  private final TestBackend backend = TestBackend.inMemory();

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  @Test
  void listsTablesOfUnavailableInstance() {
    try (TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      ServiceException misplaced =
          assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals(ErrorType.VALIDATION, misplaced.type());
      assertTrue(misplaced.getMessage().contains("'far', which is not running. Running: 'local'."));

      engine.add("far", far.storage(), far.coordination());
      await(
          "the far instance serves",
          () -> engine.backends.instances().stream().allMatch(state -> state.isServing()));
      Tables tables = engine.deployment.get(TableAdmin.class);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      TableSummary summary = tables.list().get(0);
      assertEquals(TableSummary.Status.ACTIVE, summary.status());
      assertEquals(0, summary.items().getAsLong());
      assertTrue(tables.describeJson(TestEngine.ACCOUNT, "FarAway").startsWith("{\"Table\":{"));
      assertThrows(AdminException.class, () -> tables.describeJson(TestEngine.ACCOUNT, "Missing"));
      assertEquals("far", tables.instanceOf(TestEngine.ACCOUNT, "FarAway"));
      assertThrows(AdminException.class, () -> tables.instanceOf(TestEngine.ACCOUNT, "Missing"));

      // Remove the table's instance and keep the home instance.
      engine.backends.services().removeStorage(far.storage());
      engine.backends.services().removeCoordination(far.coordination());
      List<TableSummary> listed = tables.list();
      assertEquals(TableSummary.Status.UNAVAILABLE, listed.get(0).status());
      assertEquals(
          List.of("FarAway"), tables.names(), "listing names needs only the home instance");
      assertTrue(
          listed.get(0).problem().orElse("").contains("'far'"), listed.get(0).problem().orElse(""));
      assertEquals("{\"TableNames\":[\"FarAway\"]}", engine.list("{}"));

      engine.backends.services().removeStorage(backend.storage());
      engine.backends.services().removeCoordination(backend.coordination());
      AdminException error = assertThrows(AdminException.class, tables::list);
      assertTrue(error.getMessage().contains("'local'"), error.getMessage());
      assertEquals(
          "FarAway",
          engine.tables.cached(TestEngine.ACCOUNT, "FarAway").definition().name(),
          "a known route is served without the registry");
    }
  }

  @Test
  void listsManyTablesWithoutReadingEach() {
    Thread caller = Thread.currentThread();
    AtomicInteger reads = new AtomicInteger();
    try (TestBackend home =
            TestBackend.inMemory()
                .before(
                    "describe",
                    deadline -> reads.addAndGet(Thread.currentThread() == caller ? 1 : 0));
        TestBackend far = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      engine.create(CREATE);
      for (int i = 0; i < 100; i++) {
        engine.create(CREATE.replace("FarAway", "Near" + i));
      }
      engine.backends.services().removeStorage(far.storage());
      Tables tables = engine.deployment.get(TableAdmin.class);
      await(
          "the tables are active and measured",
          () ->
              tables.list().stream()
                      .filter(table ->
                          table.status() == TableSummary.Status.ACTIVE && table.items().isPresent())
                      .count()
                  == 100);
      reads.set(0);
      assertEquals(TableSummary.Status.UNAVAILABLE, tables.list().get(0).status());
      assertEquals(0, reads.get());
    }
  }

  /** The unresponsive instance uses up the whole deadline of each call. */
  @Test
  void unresponsiveInstanceDoesNotAffectOtherTables() {
    Thread caller = Thread.currentThread();
    AtomicInteger waits = new AtomicInteger();
    AtomicBoolean frozen = new AtomicBoolean();
    try (TestBackend far =
            TestBackend.inMemory()
                .before(
                    "describe",
                    deadline -> {
                      if (frozen.get() && Thread.currentThread() == caller) {
                        waits.incrementAndGet();
                        while (!deadline.hasPassed()) {
                          LockSupport.parkNanos(deadline.remainingNanos());
                        }
                        throw new TransientException("'far' does not respond");
                      }
                    });
        TestBackend home =
            TestBackend.inMemory()
                .before(
                    "describe",
                    deadline -> {
                      if (deadline.hasPassed()) {
                        throw new TransientException("there was no time left for 'local'");
                      }
                    });
        TestEngine engine = TestEngine.on(home)) {
      engine.addAndAwait("far", far);
      for (String table : List.of("FarAway", "FarOff", "Near")) {
        engine.create(CREATE.replace("FarAway", table));
        engine.awaitStatus(table, "ACTIVE");
      }
      frozen.set(true);
      List<TableSummary> listed = engine.deployment.get(TableAdmin.class).list();
      assertEquals(
          List.of(
              TableSummary.Status.UNAVAILABLE,
              TableSummary.Status.UNAVAILABLE,
              TableSummary.Status.ACTIVE),
          listed.stream().map(TableSummary::status).toList(),
          "only the unresponsive instance's tables are unavailable");
      assertEquals("'far' does not respond", listed.get(1).problem().orElse(""));
      assertEquals(1, waits.get(), "the listing waits for the instance only once");
    }
  }

  /** Replaces an in-memory instance with an empty one, as a bundle update does. */
  private static void restartInMemory(TestEngine engine, TestBackend old, TestBackend fresh) {
    if (old != null) {
      engine.backends.services().removeStorage(old.storage());
    }
    Map<String, Object> properties = TestEngine.properties("far");
    properties.put(BackendProperties.DURABLE, false);
    engine.backends.services().addStorage(fresh.storage(), properties);
    await(
        "the far instance serves",
        () -> engine.backends.instances().stream().allMatch(state -> state.isServing()));
  }

  @Test
  void freesNamesOfLostInMemoryTables() {
    try (TestBackend first = TestBackend.inMemory();
        TestBackend second = TestBackend.inMemory();
        TestEngine engine = TestEngine.on(backend)) {
      restartInMemory(engine, null, first);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");

      restartInMemory(engine, first, second);
      await("the name is free", () -> engine.list("{}").equals("{\"TableNames\":[]}"));
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
    }
  }

  /** An in-memory instance is private to each server. */
  @Test
  void keepsNameOfTableInAnotherServersMemory() {
    try (TestBackend first = TestBackend.inMemory();
        TestBackend second = TestBackend.inMemory();
        TestEngine engine =
            TestEngine.sharing(
                backend.storage(), backend.coordination(), step -> {}, TestEngine.TAKEOVER_DELAY)) {
      restartInMemory(engine, null, first);
      engine.create(CREATE);
      engine.awaitStatus("FarAway", "ACTIVE");
      restartInMemory(engine, first, second);
      assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals("{\"TableNames\":[\"FarAway\"]}", engine.list("{}"));
    }
  }

  @Test
  void rejectsInstanceOfAnotherDeployment() {
    TestBackend foreign = TestBackend.inMemory();
    foreign.storage().join("another-deployment", TestEngine.deadline());
    try (TestEngine engine = TestEngine.on(backend)) {
      engine.add("stray", foreign.storage(), foreign.coordination());
      await(
          "the foreign instance is rejected",
          () ->
              engine.backends.instances().stream()
                  .anyMatch(state ->
                      state.rejected()
                          && state.problem().orElse("").contains("another-deployment")));
    }
  }
}
