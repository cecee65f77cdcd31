package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-6")
class InstanceQuarantineTest {
  private static final String INSTANCE = "theirs";

  private final TestDirectory directory = new TestDirectory(true);
  private final InstanceQuarantine quarantine =
      new InstanceQuarantine(
          directory.services(), directory.clock(), new SettingsSource(EngineSettings.DEFAULT));

  @AfterEach
  void end() {
    quarantine.close();
    directory.close();
  }

  /** Registers a service that violates the contract on every call. */
  private StorageEngine register() {
    StorageEngine failing =
        (StorageEngine)
            Proxy.newProxyInstance(
                StorageEngine.class.getClassLoader(),
                new Class<?>[] {StorageEngine.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("abort")) {
                    return null;
                  }
                  throw new ArithmeticException("injected failure");
                });
    directory
        .services()
        .addStorage(
            failing,
            Map.of(
                BackendProperties.INSTANCE,
                INSTANCE,
                BackendProperties.CONTRACT,
                BackendProperties.CONTRACT_VERSION));
    return failing;
  }

  private void fail(int times) {
    for (int i = 0; i < times; i++) {
      assertFalse(quarantine.isQuarantined(INSTANCE), "after " + i + " failures");
      try (Lease<StorageEngine> lease = directory.lease(INSTANCE)) {
        Deadline deadline = Deadline.after(Duration.ofSeconds(30));
        assertThrows(InternalException.class, () -> lease.service().tables(deadline));
      }
    }
  }

  @Test
  void resetsFailuresWhenServiceIsReplaced() {
    StorageEngine old = register();
    fail(CircuitBreakerState.FAILURE_THRESHOLD);
    assertTrue(quarantine.isQuarantined(INSTANCE));
    directory.services().removeStorage(old);
    register();
    fail(1);
    assertEquals(1, quarantine.list().get(0).failures());
    fail(CircuitBreakerState.FAILURE_THRESHOLD - 1);
    assertTrue(quarantine.isQuarantined(INSTANCE), "the replacement can be quarantined too");
  }
}
