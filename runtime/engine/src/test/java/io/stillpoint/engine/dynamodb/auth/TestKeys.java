package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.NameRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** Gives tests in other packages a key ring. */
public final class TestKeys {
  private TestKeys() {}

  public static KeyRing ring(NameRegistry registry, Path folder) {
    return new KeyRing(
        registry,
        new KeyFolder(folder, new SettingsSource(EngineSettings.DEFAULT)),
        StartOptions.of(false, Map.of()));
  }

  /** Returns the IDs of the keys that can sign requests. */
  public static Set<String> usable(KeyRing ring) {
    ring.refresh();
    return ring.state().usable().keySet();
  }
}
