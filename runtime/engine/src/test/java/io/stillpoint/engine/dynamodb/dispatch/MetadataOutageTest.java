package io.stillpoint.engine.dynamodb.dispatch;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.support.concurrent.Wait;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a server whose metadata store fails while its home instance still claims to serve. */
@Tag("OPS-7")
@Tag("ci")
class MetadataOutageTest {
  enum Fault {
    REFUSES,
    HANGS
  }

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();

  /** Null while the store works. */
  private volatile Fault fault;

  private volatile boolean refusesNewRows;

  /** Held to delay the server's calls to the store. */
  private final Object storeGate = new Object();

  @AfterEach
  void closeBackends() {
    home.close();
    far.close();
  }

  private ApiServer server() {
    CoordinationStore store = home.coordination();
    Object faulty =
        Proxy.newProxyInstance(
            CoordinationStore.class.getClassLoader(),
            new Class<?>[] {CoordinationStore.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "keyValues" ->
                      ApiServer.intercept(
                          VersionedKeyValueStore.class, store.keyValues(), this::injectFault);
                  case "intents" ->
                      ApiServer.intercept(Intents.class, store.intents(), this::injectFault);
                  default -> method.invoke(store, arguments);
                });
    return new ApiServer(home, (CoordinationStore) faulty, far.storage());
  }

  private void injectFault(String method, Object[] arguments) {
    Deadline deadline = (Deadline) arguments[arguments.length - 1];
    while (fault == Fault.HANGS
        && !deadline.hasPassed()
        && !Thread.currentThread().isInterrupted()) {
      Wait.pause(Duration.ofMillis(1));
    }
    synchronized (storeGate) {
      if (fault != null || (refusesNewRows && method.equals("create"))) {
        throw new TransientException("the store failed in " + method);
      }
    }
  }

  private static int put(ApiServer server, String table) {
    return server
        .client
        .send("PutItem", "{'TableName':'" + table + "','Item':{'h':{'S':'x'}}}")
        .status();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void servesTablesThatItHasNeverUsed(Fault kind) {
    try (ApiServer creator = new ApiServer(home, home.coordination(), far.storage());
        ApiServer server = server()) {
      List<String> listed = List.of("FarWritten", "FarDescribed");
      listed.forEach(creator::create);
      listed.forEach(creator::awaitActive);
      server.engine.tables.revalidateAll();
      // Created just before the outage: this server has not seen its registration. Its periodic
      // listing must not fail any earlier, or the search that follows would precede the table.
      synchronized (storeGate) {
        fault = kind;
        creator.create("FarRecent");
        creator.awaitActive("FarRecent");
      }
      server.engine.tables.revalidateAll();

      assertEquals(200, put(server, "FarWritten"));
      assertEquals(200, put(server, "FarRecent"));
      assertTrue(server.describe("FarDescribed").contains("'TableStatus':'ACTIVE'"));
      assertTrue(server.service.isReady());
      if (kind == Fault.REFUSES) {
        assertEquals(503, put(server, "FarUnknown"), "only the registry knows that a name is free");
      }
      fault = null;
      assertEquals(400, put(server, "FarUnknown"));
    }
  }

  @Test
  void keepsServingFoundTableUntilItIsRegistered() {
    try (ApiServer server = server()) {
      server.engine.tables.revalidateAll();
      refusesNewRows = true;
      server.create("FarUnregistered");
      fault = Fault.REFUSES;
      await("the table serves", () -> put(server, "FarUnregistered") == 200);

      fault = null;
      server.engine.tables.revalidateAll();

      assertEquals(200, put(server, "FarUnregistered"));
      assertTrue(server.describe("FarUnregistered").contains("'TableStatus':'ACTIVE'"));
    }
  }

  /** The registry rules out the copy on 'far', as after a restore of that instance. */
  @Test
  void keepsFailingClosed() {
    try (ApiServer server = server()) {
      server.create("FarRestored");
      server.awaitActive("FarRestored");
      TableRegistration row = server.engine.registry.listAll(TestEngine.deadline()).get(0);
      server.engine.registry.move(row, "far", 1, TestEngine.deadline());
      server.engine.tables.revalidateAll();
      fault = Fault.REFUSES;
      server.engine.tables.revalidateAll();
      assertEquals(503, put(server, "FarRestored"));
    }
  }

  @Test
  void isNotReadyIfEveryTableIsOnTheHomeInstance() {
    try (ApiServer server = server()) {
      server.create("Near");
      assertTrue(server.service.isReady());
      fault = Fault.REFUSES;
      await("the server is not ready", () -> !server.service.isReady());
      fault = null;
      await("the server is ready again", server.service::isReady);
    }
  }
}
