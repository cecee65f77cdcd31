package io.stillpoint.engine.backend.settings;

import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.server.config.ServerKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;

/** Lets operators set the keys of {@code stillpoint.cfg} for all servers. */
@Component
public final class SharedEngineSettings implements SharedSettings {
  @Override
  public String pid() {
    return ServerKeys.PID;
  }

  @Override
  public String prefix() {
    return "";
  }

  @Override
  public List<Map<String, String>> describe() {
    return EngineSettings.SCHEMA.describe();
  }

  @Override
  public void validate(Map<String, String> values) {
    Optional<String> unknown = EngineSettings.SCHEMA.read(values).unknownKeys();
    if (unknown.isPresent()) {
      throw new IllegalArgumentException(unknown.get());
    }
    EngineSettings.of(values);
  }
}
