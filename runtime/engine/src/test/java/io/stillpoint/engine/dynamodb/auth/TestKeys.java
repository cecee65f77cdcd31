package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.TestDeployment;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** Gives tests in other packages a key ring. */
public final class TestKeys {
  private TestKeys() {}

  public static KeyRing ring(TestDeployment deployment, Path folder) {
    return ring(deployment, folder, Map.of());
  }

  private static KeyRing ring(
      TestDeployment deployment, Path folder, Map<String, String> environment) {
    return new KeyRing(
        deployment.metadata,
        deployment.identities,
        new KeyFolder(folder, new SettingsSource(EngineSettings.DEFAULT)),
        StartOptions.of(false, environment));
  }

  /** Returns the ring of a server that was started with a supplied key. */
  public static KeyRing supplied(TestDeployment deployment, Path folder, String id) {
    return ring(
        deployment,
        folder,
        Map.of("STILLPOINT_ACCESS_KEY_ID", id, "STILLPOINT_SECRET_ACCESS_KEY", "s".repeat(16)));
  }

  /** Returns the IDs of the keys that can sign requests. */
  public static Set<String> usable(KeyRing ring) {
    ring.refresh();
    return ring.state().usable().keySet();
  }
}
