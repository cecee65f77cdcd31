package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.table.lifecycle.TestEngine.Killed;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.protocol.error.ServiceException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests deletions of tables that change between validation and the backend call. */
@Tag("RT-11")
class TableDeletionTest {
  private static final String CREATE =
      "{\"TableName\":\"Kept\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";

  private final TestBackend backend = TestBackend.inMemory();

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  /** Starts an engine with one table, and a hook that runs after an intent is recorded. */
  private TestEngine engine(AtomicReference<Runnable> onIntent) {
    TestEngine engine =
        TestEngine.on(
            backend,
            step -> {
              if (step == TableLifecycle.Step.INTENT) {
                onIntent.getAndSet(() -> {}).run();
              }
            });
    engine.create(CREATE);
    engine.awaitStatus("Kept", "ACTIVE");
    engine.awaitSettled();
    return engine;
  }

  @Test
  @Tag("DROP-9")
  void waitsForBlockedDropWithoutDeletingAgain() {
    AtomicInteger deletes = new AtomicInteger();
    AtomicInteger polls = new AtomicInteger();
    AtomicReference<Optional<StoredTable>> blocked = new AtomicReference<>(Optional.empty());
    TestBackend blocking =
        backend
            .around(
                "delete",
                (arguments, real) -> {
                  if (deletes.incrementAndGet() == 1) {
                    StoredTable table = backend.tables().get(0);
                    blocked.set(Optional.of(table.deleting(table.revision())));
                    Object unused = real.get();
                  }
                  polls.incrementAndGet();
                  return blocked.get();
                })
            .around(
                "describe",
                (arguments, real) ->
                    blocked.get().isPresent() && polls.incrementAndGet() > 0
                        ? blocked.get()
                        : real.get());
    try (TestEngine engine = TestEngine.on(blocking)) {
      engine.create(CREATE);
      engine.awaitStatus("Kept", "ACTIVE");
      engine.awaitSettled();
      engine.delete("Kept");
      engine.clock.advanceUntil("the engine has waited", () -> polls.get() > 10);
      assertEquals(1, deletes.get());
      blocked.set(Optional.empty());
      engine.clock.advanceUntil("the table is gone", () -> !engine.list("{}").contains("Kept"));
    }
  }

  @Test
  void keepsTableProtectedDuringDeletion() {
    AtomicReference<Runnable> onIntent = new AtomicReference<>(() -> {});
    try (TestEngine engine = engine(onIntent)) {
      onIntent.set(this::protect);
      String message = "";
      try {
        engine.delete("Kept");
      } catch (ServiceException e) {
        message = e.getMessage();
      }
      assertTrue(
          message.contains("protected against deletion"),
          "[RT-11/protected] a protected table is not deleted: " + message);
      engine.awaitSettled();
      engine.awaitStatus("Kept", "ACTIVE");
    }
  }

  /**
   * Crashes a server after it records a deletion intent, applies a change, and lets another server
   * resume the deletion.
   */
  private void assertInterruptedDeletionKeepsTable(Runnable change) {
    assertInterruptedDeletionKeepsTable(change, backend.storage());
  }

  /** Runs the same scenario with the given storage on the second server. */
  private void assertInterruptedDeletionKeepsTable(Runnable change, StorageEngine storage) {
    AtomicReference<Runnable> onIntent = new AtomicReference<>(() -> {});
    try (TestEngine doomed = engine(onIntent)) {
      onIntent.set(() -> {
        throw new Killed();
      });
      assertThrows(Killed.class, () -> doomed.delete("Kept"));
    }
    change.run();
    try (TestEngine engine = TestEngine.on(storage, backend.coordination(), step -> {})) {
      engine.awaitSettled();
      assertEquals(
          "{\"TableNames\":[\"Kept\"]}",
          engine.list("{}"),
          "[RT-11/kept] a resumed deletion is validated again");
      assertEquals(1, backend.tables().size());
    }
  }

  private void alter(UnaryOperator<TableDefinition> change) {
    StorageEngine storage = backend.storage();
    StoredTable table = backend.tables().get(0);
    TableDefinition next = change.apply(TableDocument.decode(table.document()));
    StoredTable unused =
        storage.alter(
            table.id(),
            table.revision(),
            TableDocument.encode(next),
            next.spaces(),
            TestEngine.deadline());
  }

  private void protect() {
    alter(table ->
        table.withSettings(table.billingMode(), table.throughput(), table.tableClass(), true));
  }

  @Test
  void resumedDeletionKeepsProtectedTable() {
    assertInterruptedDeletionKeepsTable(this::protect);
  }

  /** The first attempt to resume fails, and the table is protected before the second. */
  @Test
  void revalidatesAfterFailedAttempt() {
    AtomicBoolean fails = new AtomicBoolean(true);
    StorageEngine failing =
        (StorageEngine)
            Proxy.newProxyInstance(
                StorageEngine.class.getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("delete") && fails.getAndSet(false)) {
                    protect();
                    throw new TransientException("the table was locked");
                  }
                  try {
                    return method.invoke(backend.storage(), arguments);
                  } catch (InvocationTargetException e) {
                    throw e.getCause();
                  }
                });
    assertInterruptedDeletionKeepsTable(() -> {}, failing);
  }

  @Test
  void resumedDeletionKeepsTableInSwap() {
    assertInterruptedDeletionKeepsTable(() ->
        alter(table -> table.withSwap(new TableSwap("a swap", TableSwap.Role.SERVES, 0, "far"))));
  }

  /** The old copy is still on the instance that the intent names. */
  @Test
  void resumedDeletionKeepsMovedTable() {
    assertInterruptedDeletionKeepsTable(() -> {
      try (TestEngine mover = new TestEngine(step -> {})) {
        mover
            .backends
            .services()
            .addCoordination(backend.coordination(), TestEngine.properties("local"));
        TableRegistration row = mover.registry.listAll(TestEngine.deadline()).get(0);
        mover.registry.move(row, "far", 0, TestEngine.deadline());
      }
    });
  }

  /** DeleteTable arrives before the swap has deleted the old copy. */
  @Test
  void deletesCopyLeftBySwap() {
    try (TestBackend far = TestBackend.inMemory();
        TestEngine engine = engine(new AtomicReference<>(() -> {}))) {
      engine.addAndAwait("far", far);
      TableDefinition leftover =
          engine
              .open("Kept")
              .definition()
              .withSwap(new TableSwap("a swap", TableSwap.Role.MOVED, 1, "local"));
      StoredTable unused =
          far.storage()
              .create(
                  new NewTable(
                      leftover.id(),
                      leftover.account(),
                      leftover.name(),
                      leftover.spaces(),
                      TableDocument.encode(leftover)),
                  TestEngine.deadline());
      engine.delete("Kept");
      await("the name is gone", () -> engine.list("{}").equals("{\"TableNames\":[]}"));
      assertEquals(List.of(), far.tables(), "the name is free on both instances");
    }
  }
}
