package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.table.lifecycle.TestEngine.Killed;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.protocol.error.ServiceException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the takeover of table intents among servers that share a metadata store. */
@Tag("RT-11")
@Tag("ci")
class SharedHomeTest {
  private static final String CREATE =
      "{\"TableName\":\"Ours\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";
  private static final Duration SHORT = Duration.ofMillis(100);

  private final TestBackend backend = TestBackend.inMemory();

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  private TestEngine server(Consumer<TableLifecycle.Step> reached, Duration takeoverDelay) {
    return TestEngine.sharing(backend.storage(), backend.coordination(), reached, takeoverDelay);
  }

  private TestEngine server() {
    return server(step -> {}, IntentTakeoverPolicy.DEFAULT_DELAY);
  }

  @Test
  void allServersSeeCreationAndDeletion() {
    try (TestEngine one = server();
        TestEngine other = server()) {
      one.create(CREATE);
      other.awaitStatus("Ours", "ACTIVE");
      one.setTransitionDelay(backend.storage(), Duration.ofSeconds(2));
      one.delete("Ours");
      assertEquals(
          "DELETING", status(other), "[RT-11/deleting-everywhere] every server reports DELETING");
      await("the table is deleted", () -> other.list("{}").equals("{\"TableNames\":[]}"));
      other.create(CREATE);
      one.awaitStatus("Ours", "ACTIVE");
    }
  }

  /** The instance 'far' is private to each server. */
  @Test
  void rejectsPlacementUnreachableByOtherServers() {
    String database = TestServer.createDatabase();
    Address home = TestAddresses.of(database);
    String create = CREATE.replace("Ours", "FarAway");
    try (TestBackend first = TestBackend.onPostgres(home, null);
        TestEngine engine = TestEngine.on(first)) {
      engine.add("far", backend.storage(), backend.coordination());
      await(
          "the far instance serves",
          () -> engine.backends.instances().stream().allMatch(state -> state.isServing()));
      try (TestBackend second = TestBackend.onPostgres(home, null)) {
        assertEquals(List.of(), second.tables());
        ServiceException error = assertThrows(ServiceException.class, () -> engine.create(create));
        assertTrue(error.getMessage().contains("would not find a table on 'far'"));
      }
      engine.create(create);
      engine.awaitStatus("FarAway", "ACTIVE");
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  private static String status(TestEngine engine) {
    try {
      return TestEngine.text(engine.describe("Ours"), "TableStatus");
    } catch (ServiceException e) {
      return e.getMessage();
    }
  }

  @ParameterizedTest
  @EnumSource(TableLifecycle.Step.class)
  void takesOverCreationFromCrashedServer(TableLifecycle.Step step) {
    try (TestEngine survivor = server(reached -> {}, SHORT)) {
      try (TestEngine doomed = server(killAfter(step), SHORT)) {
        assertThrows(Killed.class, () -> doomed.create(CREATE));
      }
      survivor.control.wake("test");
      survivor.awaitSettled();
      survivor.control.requestFullPass();
      survivor.awaitStatus("Ours", "ACTIVE");
      assertEquals(List.of("Ours"), backendTables());
    }
  }

  @Test
  void takesOverDeletionFromCrashedServer() {
    AtomicBoolean fatal = new AtomicBoolean();
    try (TestEngine survivor = server(reached -> {}, SHORT)) {
      try (TestEngine doomed =
          server(
              reached -> {
                if (fatal.get()) {
                  throw new Killed();
                }
              },
              SHORT)) {
        doomed.create(CREATE);
        doomed.awaitStatus("Ours", "ACTIVE");
        fatal.set(true);
        assertThrows(Killed.class, () -> doomed.delete("Ours"));
      }
      survivor.control.wake("test");
      survivor.awaitSettled();
      assertEquals("{\"TableNames\":[]}", survivor.list("{}"));
      assertEquals(List.of(), backendTables());
    }
  }

  /** The original request may still be rejected, in which case it must have had no effect. */
  @Test
  void doesNotTakeOverRecentIntent() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    try (TestEngine other = server();
        TestEngine one =
            server(
                step -> {
                  if (step == TableLifecycle.Step.INTENT) {
                    started.countDown();
                    await(proceed);
                  }
                },
                IntentTakeoverPolicy.DEFAULT_DELAY)) {
      CompletableFuture<?> creation = CompletableFuture.supplyAsync(() -> one.create(CREATE));
      await(started);
      long before = other.control.stats().passes();
      other.control.wake("test");
      await(
          "the other server has completed a pass",
          () -> other.control.stats().passes() > before && !other.control.stats().working());
      assertEquals(
          List.of(), backendTables(), "[RT-11/takeover-delay] a recent intent is not taken over");
      proceed.countDown();
      creation.get(20, TimeUnit.SECONDS);
      other.awaitStatus("Ours", "ACTIVE");
    }
  }

  /** Two servers resume one creation, and the table is deleted before the slower one creates it. */
  @Test
  void slowServerDoesNotRecreateDeletedTable() throws Exception {
    deleteDuringSlowRecovery(TableLifecycle.Step.INTENT, false);
  }

  /** The table is deleted after the slower server has found that it already exists. */
  @Test
  void slowServerDoesNotReregisterDeletedTable() throws Exception {
    deleteDuringSlowRecovery(TableLifecycle.Step.BACKEND, true);
  }

  /**
   * Deletes a table while a slow server is resuming its creation.
   *
   * @param crashAfter the last step that the original server completes
   * @param afterCreate whether the slow server stalls after its create call or before it
   */
  private void deleteDuringSlowRecovery(TableLifecycle.Step crashAfter, boolean afterCreate)
      throws Exception {
    CountDownLatch creating = new CountDownLatch(1);
    CountDownLatch proceed = new CountDownLatch(1);
    try (TestEngine doomed = server(killAfter(crashAfter), IntentTakeoverPolicy.DEFAULT_DELAY)) {
      assertThrows(Killed.class, () -> doomed.create(CREATE));
    }
    if (afterCreate) {
      advanceRevisions();
    }
    try (TestEngine slow =
        TestEngine.sharing(
            slowToCreate(afterCreate, creating, proceed),
            backend.coordination(),
            step -> {},
            Duration.ZERO)) {
      await(creating);
      try (TestEngine quick = server(step -> {}, Duration.ZERO)) {
        await("the table is registered", () -> quick.list("{}").contains("Ours"));
        quick.awaitStatus("Ours", "ACTIVE");
        quick.awaitSettled();
        quick.delete("Ours");
        await("the table is deleted", () -> quick.list("{}").equals("{\"TableNames\":[]}"));
        quick.awaitSettled();
      }
      long before = slow.control.stats().passes();
      proceed.countDown();
      slow.control.wake("test");
      await(
          "the slow server has completed another pass",
          () -> slow.control.stats().passes() > before && !slow.control.stats().working());
      assertEquals(
          List.of(), backendTables(), "[RT-11/stays-deleted] the deleted table is not recreated");
      assertEquals(
          "{\"TableNames\":[]}",
          slow.list("{}"),
          "[RT-11/stays-deleted] the name is not registered again");
    }
  }

  /** Advances each table's revision, as the transition to ACTIVE would. */
  private void advanceRevisions() {
    for (StoredTable table : backend.tables()) {
      StoredTable unused =
          backend
              .storage()
              .alter(
                  table.id(),
                  table.revision(),
                  table.document(),
                  table.spaces(),
                  TestEngine.deadline());
    }
  }

  /** Wraps the backend so that it blocks before or after creating a table. */
  private StorageEngine slowToCreate(
      boolean afterCreate, CountDownLatch creating, CountDownLatch proceed) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              boolean creates = method.getName().equals("create");
              if (creates && !afterCreate) {
                creating.countDown();
                await(proceed);
              }
              try {
                Object result = method.invoke(backend.storage(), arguments);
                if (creates && afterCreate) {
                  creating.countDown();
                  await(proceed);
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static Consumer<TableLifecycle.Step> killAfter(TableLifecycle.Step step) {
    return reached -> {
      if (reached == step) {
        throw new Killed();
      }
    };
  }

  private List<String> backendTables() {
    return backend.tables().stream().map(StoredTable::name).toList();
  }
}
