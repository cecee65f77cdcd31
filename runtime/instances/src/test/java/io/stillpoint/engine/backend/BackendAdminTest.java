package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BackendAdminTest {
  /** A database whose disk is full still serves reads. */
  @Test
  @Tag("OPS-1")
  void showsReasonOfDegradedInstance() {
    TestDirectory directory = new TestDirectory(true);
    directory
        .services()
        .addStorage(
            (StorageEngine)
                Proxy.newProxyInstance(
                    StorageEngine.class.getClassLoader(),
                    new Class<?>[] {StorageEngine.class},
                    (proxy, method, arguments) -> null),
            Map.of(
                BackendProperties.INSTANCE, "pg",
                BackendProperties.BACKEND, "test",
                BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION,
                BackendProperties.STATUS, "SERVING",
                BackendProperties.STATUS_REASON, "The database refuses writes: its disk is full.",
                BackendProperties.CONCURRENCY, 8));

    List<BackendSummary> rows =
        new BackendAdmin(
                directory, directory.budget(), new SettingsSource(EngineSettings.DEFAULT), id -> "")
            .list();

    assertEquals(BackendSummary.Status.SERVING, rows.get(0).status());
    assertEquals("The database refuses writes: its disk is full.", rows.get(0).reason().orElse(""));
  }
}
