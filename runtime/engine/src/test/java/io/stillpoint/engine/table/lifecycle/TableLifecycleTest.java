package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.table.lifecycle.TestEngine.Killed;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes the engine after each step of a creation or deletion and starts another on the same
 * stores. The operation must complete, and every listed table must be usable.
 */
@Tag("RT-11")
class TableLifecycleTest {
  private static final String CREATE =
      "{\"TableName\":\"Half\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";

  private final TestBackend backend = TestBackend.inMemory();

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  @ParameterizedTest
  @EnumSource(TableLifecycle.Step.class)
  void resumesCreationAfterCrash(TableLifecycle.Step step) {
    try (TestEngine doomed = TestEngine.on(backend, killAfter(step))) {
      assertThrows(Killed.class, () -> doomed.create(CREATE));
    }
    try (TestEngine engine = TestEngine.on(backend)) {
      engine.awaitSettled();
      engine.awaitStatus("Half", "ACTIVE");
      assertEquals("{\"TableNames\":[\"Half\"]}", engine.list("{}"));
      assertEquals(List.of("Half"), backendTables());
      engine.open("Half");
      // The name can be reused after deletion.
      engine.delete("Half");
      await("Half is gone", () -> engine.list("{}").equals("{\"TableNames\":[]}"));
      engine.awaitSettled();
      engine.create(CREATE);
    }
  }

  /** The update commits but its response is lost. */
  @Test
  void completesUpdateWithUnknownOutcome() {
    Thread caller = Thread.currentThread();
    AtomicBoolean unknown = new AtomicBoolean();
    StorageEngine storage =
        storage((proxy, method, arguments) -> {
          Object result = method.invoke(backend.storage(), arguments);
          // Ignore the calls that background transitions make.
          if (method.getName().equals("alter")
              && Thread.currentThread() == caller
              && unknown.getAndSet(false)) {
            throw new OutcomeUnknownException("the response was lost");
          }
          return result;
        });
    try (TestEngine engine = TestEngine.on(storage, backend.coordination(), step -> {})) {
      engine.create(CREATE);
      engine.awaitStatus("Half", "ACTIVE");
      unknown.set(true);
      engine.update("{\"TableName\":\"Half\",\"DeletionProtectionEnabled\":true}");
      engine.awaitStatus("Half", "ACTIVE");
      assertTrue(engine.open("Half").definition().deletionProtection());
    }
  }

  /** After an unknown outcome, the backend rolls the creation back asynchronously. */
  @Test
  void createsRolledBackTableAgain() {
    AtomicInteger creates = new AtomicInteger();
    StorageEngine storage =
        storage((proxy, method, arguments) -> {
          if (!method.getName().equals("create")
              || !((NewTable) arguments[0]).name().equals("Half")) {
            return method.invoke(backend.storage(), arguments);
          }
          StoredTable created = StoredTable.created((NewTable) arguments[0]);
          switch (creates.incrementAndGet()) {
            case 1 -> throw new OutcomeUnknownException("the response was lost");
            case 2 -> {
              return created.deleting(created.revision());
            }
            default -> {
              if (created.revision() == 1) {
                throw new TableInUseException("its id was used");
              }
              return method.invoke(backend.storage(), arguments);
            }
          }
        });
    try (TestEngine engine = TestEngine.on(storage, backend.coordination(), step -> {})) {
      engine.create(CREATE);
      engine.awaitStatus("Half", "ACTIVE");
    }
  }

  @ParameterizedTest
  @EnumSource(TableLifecycle.Step.class)
  void resumesDeletionAfterCrash(TableLifecycle.Step step) {
    AtomicReference<TableLifecycle.Step> fatal = new AtomicReference<>();
    try (TestEngine doomed =
        TestEngine.on(
            backend,
            reached -> {
              if (reached == fatal.get()) {
                throw new Killed();
              }
            })) {
      doomed.create(CREATE);
      doomed.awaitStatus("Half", "ACTIVE");
      doomed.awaitSettled();
      fatal.set(step);
      try {
        doomed.delete("Half");
        // The last steps run, and crash, on the poller's thread when the deletion is due.
        await(
            "the deletion has reached " + step,
            () ->
                step == TableLifecycle.Step.COMPLETE
                    ? doomed.isSettled()
                    : doomed.list("{}").equals("{\"TableNames\":[]}"));
      } catch (Killed e) {
        // The earlier steps crash on the calling thread.
      }
    }
    try (TestEngine engine = TestEngine.on(backend)) {
      engine.awaitSettled();
      assertEquals("{\"TableNames\":[]}", engine.list("{}"));
      assertEquals(List.of(), backendTables());
      engine.create(CREATE);
      engine.awaitStatus("Half", "ACTIVE");
    }
  }

  /** DeleteTable requires the name to be free as soon as clients no longer see the table. */
  @Test
  void reusesNameBeforeDeletionIntentCompletes() throws Exception {
    CountDownLatch unregistered = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    AtomicBoolean deleting = new AtomicBoolean();
    try (TestEngine engine =
        TestEngine.on(
            backend,
            reached -> {
              if (reached == TableLifecycle.Step.REGISTRY && deleting.compareAndSet(true, false)) {
                unregistered.countDown();
                await(end);
              }
            })) {
      engine.create(CREATE);
      engine.awaitStatus("Half", "ACTIVE");
      deleting.set(true);
      engine.delete("Half");
      await(unregistered);
      engine.create(CREATE);
      end.countDown();
      engine.awaitStatus("Half", "ACTIVE");
      engine.awaitSettled();
      assertEquals(List.of("Half"), backendTables());
    }
  }

  @Test
  void rejectsNameHeldByOrphanedTable() {
    try (TestEngine engine = TestEngine.on(backend)) {
      engine.create(CREATE);
      engine.awaitStatus("Half", "ACTIVE");
      StoredTable stored = backend.tables().get(0);
      engine.awaitSettled();
      engine.registry.remove(TestEngine.ACCOUNT, "Half", stored.id(), TestEngine.deadline());
      ServiceException error = assertThrows(ServiceException.class, () -> engine.create(CREATE));
      assertEquals(ErrorType.RESOURCE_IN_USE, error.type());
      // The rejection is final: no intent remains that could create the table later.
      engine.awaitSettled();
      assertEquals("{\"TableNames\":[]}", engine.list("{}"));
    }
  }

  /** Each full pass revisits the table, even while its transition is pending. */
  @Test
  void schedulesOneTransitionPerTable() {
    TestClock clock = new TestClock();
    try (TestEngine engine = TestEngine.on(backend);
        Scheduler scheduler = new Scheduler(clock, "test", 1)) {
      engine.setTransitionDelay(backend.storage(), Duration.ofHours(1));
      engine.create(CREATE);
      TransitionScheduler transitions =
          engine.deployment.create(TransitionScheduler.class, scheduler, new TableListeners());
      transitions.recover("local");
      transitions.recover("local");
      assertEquals(1, clock.pendingTasks());
    }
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

  private static StorageEngine storage(InvocationHandler calls) {
    return (StorageEngine)
        Proxy.newProxyInstance(
            StorageEngine.class.getClassLoader(), new Class<?>[] {StorageEngine.class}, calls);
  }
}
