package io.stillpoint.support.embedded;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.support.config.InstanceSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the adapter itself reads.
 *
 * @param folder the absolute path of the store, or null if the store is in memory
 */
record EmbeddedSettings(
    String instance,
    @Nullable Path folder,
    Duration controlPlaneDelay,
    int concurrency,
    int permits,
    int slots)
    implements InstanceSettings {
  @Override
  public String location() {
    return folder == null ? "the heap" : folder.toString();
  }

  @Override
  public boolean durable() {
    return folder != null;
  }

  @Override
  public Map<String, ?> serviceProperties() {
    Map<String, Object> properties = new HashMap<>(InstanceSettings.super.serviceProperties());
    if (folder != null) {
      properties.put(BackendProperties.PATH, folder.toString());
    }
    return properties;
  }
}
