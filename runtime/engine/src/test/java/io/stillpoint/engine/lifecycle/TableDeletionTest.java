package io.stillpoint.engine.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table that changes between a deletion's decision and its deed stays. */
@Tag("RT-11")
class TableDeletionTest {
  private static final String CREATE =
      "{\"TableName\":\"Kept\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":"
          + "[{\"AttributeName\":\"a\",\"AttributeType\":\"S\"}],"
          + "\"KeySchema\":[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"}]}";
  private static final String PROTECT =
      "{\"TableName\":\"Kept\",\"DeletionProtectionEnabled\":true}";

  private final TestBackend backend = TestBackend.inMemory();

  @AfterEach
  void closeBackend() {
    backend.close();
  }

  /** The end of the process: no handler of exceptions gets to do anything about it. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** An engine with the table, which does something once a deletion has begun. */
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
    awaitSettled(engine);
    return engine;
  }

  private static void awaitSettled(TestEngine engine) {
    TestEngine.await(
        "no creation or deletion is half done",
        () -> new TableIntents(engine.registry).active(TestEngine.deadline()).isEmpty());
  }

  @Test
  void aTableThatIsProtectedMeanwhileStays() {
    AtomicReference<Runnable> onIntent = new AtomicReference<>(() -> {});
    try (TestEngine engine = engine(onIntent)) {
      onIntent.set(
          () -> {
            engine.update(PROTECT);
            // Else the refusal is that it is being updated.
            engine.awaitStatus("Kept", "ACTIVE");
          });
      String answer = "";
      try {
        engine.delete("Kept");
      } catch (ServiceException e) {
        answer = e.getMessage();
      }
      assertTrue(
          answer.contains("protected against deletion"),
          "[RT-11/protected] a protected table is not deleted: " + answer);
      awaitSettled(engine);
      engine.awaitStatus("Kept", "ACTIVE");
    }
  }

  /**
   * The server ends right after a deletion has begun; the table changes, and another server goes on
   * with the deletion.
   */
  private void cutOff(Runnable change) {
    cutOff(change, backend.storage());
  }

  /**
   * @param storage as the other server has it
   */
  private void cutOff(Runnable change, StorageEngine storage) {
    AtomicReference<Runnable> onIntent = new AtomicReference<>(() -> {});
    try (TestEngine doomed = engine(onIntent)) {
      onIntent.set(
          () -> {
            throw new Killed();
          });
      assertThrows(Killed.class, () -> doomed.delete("Kept"));
    }
    change.run();
    try (TestEngine engine = TestEngine.on(storage, backend.coordination(), step -> {})) {
      awaitSettled(engine);
      assertEquals(
          "{\"TableNames\":[\"Kept\"]}",
          engine.list("{}"),
          "[RT-11/kept] a deletion that was cut off looks whether the table may still go");
      assertEquals(1, backend.storage().tables(TestEngine.deadline()).size());
    }
  }

  private void alter(UnaryOperator<TableDefinition> change) {
    StorageEngine storage = backend.storage();
    StoredTable table = storage.tables(TestEngine.deadline()).get(0);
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
    alter(
        table ->
            table.withSettings(table.billingMode(), table.throughput(), table.tableClass(), true));
  }

  @Test
  void aCutOffDeletionLeavesATableThatWasProtectedSince() {
    cutOff(this::protect);
  }

  /** Whoever goes on with it fails at first, and the table is protected by the second time. */
  @Test
  void aDeletionThatFailsLooksAgain() {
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
    cutOff(() -> {}, failing);
  }

  @Test
  void aCutOffDeletionLeavesATableThatIsInASwap() {
    cutOff(
        () ->
            alter(
                table -> table.withSwap(new TableSwap("a swap", TableSwap.Role.SERVES, 0, "far"))));
  }

  /** Its old side is still where the deletion was to take it away. */
  @Test
  void aCutOffDeletionLeavesATableThatHasMoved() {
    cutOff(
        () -> {
          try (TestEngine mover = new TestEngine(step -> {})) {
            mover
                .backends
                .services()
                .addCoordination(backend.coordination(), TestEngine.properties("local"));
            TableRegistration row = mover.registry.listAll(TestEngine.deadline()).get(0);
            mover.registry.move(row, "far", TestEngine.deadline());
          }
        });
  }

  /** DeleteTable came before the swap had deleted it. */
  @Test
  void theNameIsFreeWhereASwapHasLeftTheOtherSide() {
    try (TestBackend far = TestBackend.inMemory();
        TestEngine engine = engine(new AtomicReference<>(() -> {}))) {
      engine.addAndAwait("far", far);
      TableDefinition left =
          engine
              .open("Kept")
              .definition()
              .withSwap(new TableSwap("a swap", TableSwap.Role.MOVED, 1, "local"));
      StoredTable unused =
          far.storage()
              .create(
                  new NewTable(
                      left.id(),
                      left.account(),
                      left.name(),
                      left.spaces(),
                      TableDocument.encode(left)),
                  TestEngine.deadline());
      engine.delete("Kept");
      TestEngine.await("the name is gone", () -> engine.list("{}").equals("{\"TableNames\":[]}"));
      assertEquals(
          List.of(),
          far.storage().tables(TestEngine.deadline()),
          "a table may have the name on either instance");
    }
  }
}
