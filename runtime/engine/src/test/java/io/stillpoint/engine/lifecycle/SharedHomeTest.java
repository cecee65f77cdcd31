package io.stillpoint.engine.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.postgres.database.Address;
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

/** Several servers with one home instance: who goes on with what another has begun, and when. */
@Tag("RT-11")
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

  /** The end of the process: no handler of exceptions gets to do anything about it. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private TestEngine server(Consumer<TableLifecycle.Step> reached, Duration patience) {
    return TestEngine.sharing(backend.storage(), backend.coordination(), reached, patience);
  }

  private TestEngine server() {
    return server(step -> {}, IntentTakeoverPolicy.DEFAULT_DELAY);
  }

  @Test
  void aTableOfOneServerIsEverybodys() {
    try (TestEngine one = server();
        TestEngine other = server()) {
      one.create(CREATE);
      other.awaitStatus("Ours", "ACTIVE");
      one.delay(backend.storage(), Duration.ofSeconds(2));
      one.delete("Ours");
      assertEquals(
          "DELETING",
          status(other),
          "[RT-11/deleting-everywhere] every server says that a table is being deleted");
      TestEngine.await("it is gone", () -> other.list("{}").equals("{\"TableNames\":[]}"));
      other.create(CREATE);
      one.awaitStatus("Ours", "ACTIVE");
    }
  }

  /** Each server has a database of its own under the name of such an instance. */
  @Test
  void noTableIsCreatedWhereOtherServersWouldNotFindIt() {
    String database = TestServer.createDatabase();
    Address home = TestServer.address(database);
    String create = CREATE.replace("Ours", "FarAway");
    try (TestBackend first = TestBackend.onPostgres(home, null);
        TestEngine engine = TestEngine.on(first)) {
      engine.add("far", backend.storage(), backend.coordination());
      TestEngine.await(
          "the far instance serves",
          () -> engine.backends.instances().stream().allMatch(state -> state.isServing()));
      try (TestBackend second = TestBackend.onPostgres(home, null)) {
        assertEquals(List.of(), second.storage().tables(TestEngine.deadline()));
        ServiceException refusal =
            assertThrows(ServiceException.class, () -> engine.create(create));
        assertTrue(refusal.getMessage().contains("would not find a table on 'far'"));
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
  void aLivingServerTakesOverACreationOfAKilledOne(TableLifecycle.Step step) {
    try (TestEngine survivor = server(reached -> {}, SHORT)) {
      try (TestEngine doomed = server(killAfter(step), SHORT)) {
        assertThrows(Killed.class, () -> doomed.create(CREATE));
      }
      survivor.control.wake("test");
      awaitSettled(survivor);
      survivor.control.requestFullPass();
      survivor.awaitStatus("Ours", "ACTIVE");
      assertEquals(List.of("Ours"), backendTables());
    }
  }

  @Test
  void aLivingServerTakesOverADeletionOfAKilledOne() {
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
      awaitSettled(survivor);
      assertEquals("{\"TableNames\":[]}", survivor.list("{}"));
      assertEquals(List.of(), backendTables());
    }
  }

  /** Its call may yet be refused: then nothing may have been done. */
  @Test
  void whatALivingServerWorksOnIsLeftToIt() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    try (TestEngine other = server();
        TestEngine one =
            server(
                step -> {
                  if (step == TableLifecycle.Step.INTENT) {
                    begun.countDown();
                    await(goOn);
                  }
                },
                IntentTakeoverPolicy.DEFAULT_DELAY)) {
      CompletableFuture<?> creation = CompletableFuture.supplyAsync(() -> one.create(CREATE));
      await(begun);
      long before = other.control.stats().passes();
      other.control.wake("test");
      TestEngine.await(
          "the other server has looked",
          () -> other.control.stats().passes() > before && !other.control.stats().working());
      assertEquals(
          List.of(),
          backendTables(),
          "[RT-11/left-to-its-server] what a living server works on is left to it");
      goOn.countDown();
      creation.get(20, TimeUnit.SECONDS);
      other.awaitStatus("Ours", "ACTIVE");
    }
  }

  /** Two servers settle one creation, and the table is deleted before the slower one makes it. */
  @Test
  void aDeletedTableDoesNotComeBack() throws Exception {
    deleteBesideASlowServer(TableLifecycle.Step.INTENT, false);
  }

  /** The same, after the slower one has found it made already. */
  @Test
  void aDeletedTableThatWasMadeBeforeDoesNotComeBack() throws Exception {
    deleteBesideASlowServer(TableLifecycle.Step.BACKEND, true);
  }

  /**
   * @param left the last step of the server that began the creation
   * @param made whether the slow server stops after it has the table, else before
   */
  private void deleteBesideASlowServer(TableLifecycle.Step left, boolean made) throws Exception {
    CountDownLatch creating = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    try (TestEngine doomed = server(killAfter(left), IntentTakeoverPolicy.DEFAULT_DELAY)) {
      assertThrows(Killed.class, () -> doomed.create(CREATE));
    }
    if (made) {
      changeTables();
    }
    try (TestEngine slow =
        TestEngine.sharing(
            slowToCreate(made, creating, goOn),
            backend.coordination(),
            step -> {},
            Duration.ZERO)) {
      await(creating);
      try (TestEngine quick = server(step -> {}, Duration.ZERO)) {
        TestEngine.await("the creation is ended", () -> quick.list("{}").contains("Ours"));
        quick.awaitStatus("Ours", "ACTIVE");
        awaitSettled(quick);
        quick.delete("Ours");
        TestEngine.await("it is gone", () -> quick.list("{}").equals("{\"TableNames\":[]}"));
        awaitSettled(quick);
      }
      long before = slow.control.stats().passes();
      goOn.countDown();
      slow.control.wake("test");
      TestEngine.await(
          "the slow server has ended its look and had another",
          () -> slow.control.stats().passes() > before && !slow.control.stats().working());
      assertEquals(
          List.of(), backendTables(), "[RT-11/not-back] a deleted table does not come back");
      assertEquals("{\"TableNames\":[]}", slow.list("{}"), "[RT-11/not-back] nor does its name");
    }
  }

  /** As a server does that has seen a table of the instance through its creation. */
  private void changeTables() {
    for (StoredTable table : backend.storage().tables(TestEngine.deadline())) {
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

  /**
   * @param made whether it is slow after the table was made, else before
   */
  private StorageEngine slowToCreate(boolean made, CountDownLatch creating, CountDownLatch goOn) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(),
            new Class<?>[] {StorageEngine.class},
            (proxy, method, arguments) -> {
              boolean creates = method.getName().equals("create");
              if (creates && !made) {
                creating.countDown();
                await(goOn);
              }
              try {
                Object answer = method.invoke(backend.storage(), arguments);
                if (creates && made) {
                  creating.countDown();
                  await(goOn);
                }
                return answer;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static void await(CountDownLatch latch) {
    try {
      assertTrue(latch.await(20, TimeUnit.SECONDS), "the other thread came to its step in 20 s");
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private static Consumer<TableLifecycle.Step> killAfter(TableLifecycle.Step step) {
    return reached -> {
      if (reached == step) {
        throw new Killed();
      }
    };
  }

  private static void awaitSettled(TestEngine engine) {
    TestEngine.await(
        "no creation or deletion is half done",
        () -> new TableIntents(engine.registry).active(TestEngine.deadline()).isEmpty());
  }

  private List<String> backendTables() {
    return backend.storage().tables(TestEngine.deadline()).stream().map(StoredTable::name).toList();
  }
}
