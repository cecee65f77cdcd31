package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.server.metadata.GenericStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests service registration, leasing, admission and draining. */
@Tag("RT-1")
@Tag("ci")
class BackendDirectoryTest {
  private final TestDirectory directory = new TestDirectory(true);

  /** A stub storage service that records {@code abort}. */
  private static final class Storage {
    final CountDownLatch aborted = new CountDownLatch(1);
    final StorageEngine service =
        (StorageEngine)
            Proxy.newProxyInstance(
                StorageEngine.class.getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (proxy, method, arguments) -> {
                  switch (method.getName()) {
                    case "abort" -> aborted.countDown();
                    case "toString" -> {
                      return "storage " + System.identityHashCode(proxy);
                    }
                    default -> throw new AssertionError("not expected: " + method);
                  }
                  return null;
                });
  }

  @Test
  void leasesRegisteredService() {
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties("local"));
    try (Lease<StorageEngine> lease = directory.lease("local")) {
      assertEquals(storage.service.toString(), lease.service().toString());
      assertEquals("local", lease.properties().name());
    }
  }

  @Test
  void reportsWhyInstanceIsUnavailable() {
    assertUnavailable("No backend instance 'pg' is running.", "pg");

    Map<String, Object> properties = properties("pg");
    properties.put(BackendProperties.STATUS, "CONNECTING");
    properties.put(BackendProperties.STATUS_REASON, "Connection to db:5432 refused.");
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties);
    assertUnavailable(
        "The backend instance 'pg' is connecting to its database. Connection to db:5432 refused.",
        "pg");

    properties.put(BackendProperties.STATUS, "FAILED");
    properties.put(BackendProperties.STATUS_REASON, "The password is wrong.");
    directory.services().updateStorage(storage.service, properties);
    assertUnavailable("The backend instance 'pg' has failed. The password is wrong.", "pg");

    directory.services().updateStorage(storage.service, properties("pg"));
    directory.lease("pg").close();
  }

  @Test
  @Tag("VEND-2")
  void offersGenericStoreOnlyToBackendWithoutItsOwn() {
    directory.services().addStorage(new Storage().service, properties("mem"));
    try (Lease<CoordinationStore> lease = directory.leaseCoordination("mem")) {
      assertInstanceOf(GenericStore.class, lease.service());
    }

    try (TestBackend own = TestBackend.inMemory()) {
      directory.services().addCoordination(own.coordination(), properties("local"));
      directory.services().addStorage(new Storage().service, properties("local"));
      directory.services().removeCoordination(own.coordination());
      assertThrows(ServiceException.class, () -> directory.leaseCoordination("local"));
    }
  }

  @Test
  void promotesDuplicateAfterFirstIsRemoved() throws InterruptedException {
    Storage first = new Storage();
    Storage second = new Storage();
    directory.services().addStorage(first.service, properties("local"));
    directory.services().addStorage(second.service, properties("local"));
    try (Lease<StorageEngine> lease = directory.lease("local")) {
      assertEquals(first.service.toString(), lease.service().toString());
    }
    List<InstanceState> states = directory.instances();
    assertEquals(2, states.size());
    assertEquals(Optional.empty(), states.get(0).problem());
    assertEquals(
        "A second StorageEngine registered as instance 'local' and is ignored while the"
            + " first is registered; rename one of them.",
        states.get(1).problem().orElse(""));

    directory.services().removeStorage(first.service);
    assertTrue(first.aborted.await(10, TimeUnit.SECONDS), "waited for abort of the first");
    try (Lease<StorageEngine> lease = directory.lease("local")) {
      assertEquals(second.service.toString(), lease.service().toString());
    }
    assertEquals(1, second.aborted.getCount());
  }

  @ParameterizedTest
  @Tag("RT-7")
  @CsvSource({"1.0, true", "1.99, false", "2.0, false", "1, false", "x, false"})
  void acceptsOnlyEarlierMinorVersions(String contract, boolean accepted) {
    Map<String, Object> properties = properties("other");
    properties.put(BackendProperties.CONTRACT, contract);
    directory.services().addStorage(new Storage().service, properties);
    assertEquals(accepted, !directory.instances().get(0).rejected());
  }

  @Test
  @Tag("RT-7")
  void rejectsOtherContractVersion() {
    Map<String, Object> properties = properties("old");
    properties.put(BackendProperties.CONTRACT, "0.7");
    directory.services().addStorage(new Storage().service, properties);
    assertUnavailable(
        "The backend 'test' of the instance 'old' was built for storage contract 0.7, "
            + "but this server implements "
            + BackendProperties.CONTRACT_VERSION
            + "; install a bundle built for "
            + BackendProperties.CONTRACT_VERSION
            + ".",
        "old");
    assertTrue(directory.instances().get(0).rejected());

    // The rejected service does not reserve the name.
    Storage compatible = new Storage();
    directory.services().addStorage(compatible.service, properties("old"));
    try (Lease<StorageEngine> lease = directory.lease("old")) {
      assertEquals(compatible.service.toString(), lease.service().toString());
    }
  }

  @Test
  void drainsBeforeAborting() throws InterruptedException {
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties("local"));
    Lease<StorageEngine> call = directory.lease("local");

    // Must not wait for the open lease, since it runs in an OSGi callback.
    directory.services().removeStorage(storage.service);
    assertUnavailable("No backend instance 'local' is running.", "local");
    assertFalse(storage.aborted.await(100, TimeUnit.MILLISECONDS), "aborted with a call in flight");
    call.close();
    assertTrue(storage.aborted.await(4, TimeUnit.SECONDS), "waited for abort after the last call");
  }

  @Test
  void abortsAfterGracePeriod() throws InterruptedException {
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties("local"));
    Lease<StorageEngine> stuck = directory.lease("local");
    long began = System.nanoTime();
    directory.services().removeStorage(storage.service);
    assertTrue(storage.aborted.await(10, TimeUnit.SECONDS), "waited for abort of a stuck call");
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    assertTrue(seconds >= 4, "aborted after only " + seconds + " s");
    stuck.close();
  }

  @Test
  void doesNotAbortOnEngineShutdown() throws InterruptedException {
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties("local"));
    directory.close();
    assertThrows(ServiceException.class, () -> directory.lease("local"));
    directory.services().removeStorage(storage.service);
    assertFalse(
        storage.aborted.await(100, TimeUnit.MILLISECONDS), "aborted by the engine's shutdown");
  }

  @Test
  void servesOnlyAdmittedInstances() {
    TestDirectory strict = new TestDirectory(false);
    List<String> notified = new ArrayList<>();
    strict.services().addListener(notified::add);
    Storage storage = new Storage();
    strict.services().addStorage(storage.service, properties("local"));
    assertThrows(ServiceException.class, () -> strict.lease("local"));
    try (Lease<StorageEngine> lease = strict.admission().lease("local")) {
      assertNotNull(lease);
      strict.admission().decide(lease, Verdict.ADMITTED);
    }
    strict.lease("local").close();
    assertNull(strict.admission().lease("local"), "nothing more to admit");
    assertEquals(List.of("local", "local"), notified);
  }

  @Test
  void enforcesBulkheadLimit() {
    Map<String, Object> properties = properties("local");
    properties.put(BackendProperties.CONCURRENCY, 2);
    Storage storage = new Storage();
    directory.services().addStorage(storage.service, properties);
    Bulkhead bulkhead = directory.bulkhead("local");
    bulkhead.enter(new Bulkhead.User("", "", ""), 0).join();
    assertTrue(bulkhead.tryEnter());
    assertFalse(bulkhead.tryEnter());
    bulkhead.exit();
    assertTrue(bulkhead.tryEnter());

    properties.put(BackendProperties.CONCURRENCY, 4);
    directory.services().updateStorage(storage.service, properties);
    assertTrue(directory.bulkhead("local").tryEnter(), "the limit follows the property");
  }

  private void assertUnavailable(String reason, String instance) {
    ServiceException error =
        assertThrows(ServiceException.class, () -> directory.lease(instance).close());
    assertEquals(ErrorType.SERVICE_UNAVAILABLE, error.type());
    assertEquals(reason, error.getMessage());
  }

  private static Map<String, Object> properties(String instance) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, instance);
    properties.put(BackendProperties.BACKEND, "test");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, "SERVING");
    properties.put(BackendProperties.CONCURRENCY, 8);
    return properties;
  }
}
