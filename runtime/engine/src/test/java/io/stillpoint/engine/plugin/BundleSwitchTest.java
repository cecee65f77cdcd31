package io.stillpoint.engine.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;

/** What the directory's instances mean to a change of their bundle. */
@Tag("RT-3")
class BundleSwitchTest {
  private static final long ID = 7;

  private final BackendDirectory directory = new BackendDirectory(true);

  /** Something with an id and nothing else. */
  private static <T> T proxy(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> method.getName().equals("getBundleId") ? ID : null));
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
  void tablesInMemoryAreThereInQuarantineToo() {
    add("aside", BackendProperties.CONTRACT_VERSION, false);
    add("durable", BackendProperties.CONTRACT_VERSION, true);
    add("refused", "0.7", false);
    add("serving", BackendProperties.CONTRACT_VERSION, false);
    directory.putAside("aside", "It is in quarantine.");
    assertEquals(
        List.of("aside", "serving"),
        new BundleSwitch(null, directory).inMemory(proxy(Bundle.class)));
  }
}
