package io.stillpoint.engine.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the states of instances appear to the plugins bundle. */
@Tag("RT-3")
class InstanceControlTest {
  private static final long ID = 7;

  private final TestDirectory directory = new TestDirectory(true);

  private static <T> T proxy(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> null));
  }

  private void add(String instance, String contract, boolean durable) {
    directory
        .services()
        .addStorage(
            proxy(StorageEngine.class),
            Map.of(
                BackendProperties.INSTANCE,
                instance,
                BackendProperties.CONTRACT,
                contract,
                BackendProperties.DURABLE,
                durable,
                "service.bundleid",
                ID));
  }

  @Test
  void reportsQuarantinedInstanceAsInMemory() {
    add("quarantined", BackendProperties.CONTRACT_VERSION, false);
    add("durable", BackendProperties.CONTRACT_VERSION, true);
    add("rejected", "0.7", false);
    add("serving", BackendProperties.CONTRACT_VERSION, false);
    directory.services().storage("quarantined").setQuarantine("It is in quarantine.");
    assertEquals(
        List.of("quarantined", "serving"),
        new DirectoryInstanceControl(
                directory,
                directory.services(),
                directory.suspensions(),
                new SettingsSource(EngineSettings.DEFAULT))
            .instances(ID).stream()
                .filter(InstanceControl.Instance::inMemory)
                .map(InstanceControl.Instance::name)
                .toList());
  }
}
