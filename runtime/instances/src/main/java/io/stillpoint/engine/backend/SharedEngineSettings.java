package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.server.config.ServerKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets operators set the keys of {@code stillpoint.cfg} for all servers. */
@Component
public final class SharedEngineSettings implements SharedSettings {
  private final BackendDirectory backends;
  private final SettingsSource settings;

  @Activate
  public SharedEngineSettings(
      @Reference BackendDirectory backends, @Reference SettingsSource settings) {
    this.backends = backends;
    this.settings = settings;
  }

  @Override
  public String pid() {
    return ServerKeys.PID;
  }

  @Override
  public String prefix() {
    return "";
  }

  @Override
  public List<SettingDescription> describe() {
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

  @Override
  public void probe(Map<String, String> before, Map<String, String> after) {
    after.forEach((key, instance) -> {
      if (ServerKeys.placesTables(key) && !instance.equals(before.get(key))) {
        requireUsableByAll(key + "=" + instance, instance);
      }
    });
  }

  private void requireUsableByAll(String setting, String instance) {
    if (backends.instances().stream().noneMatch(each -> each.name().equals(instance))) {
      throw new AdminException(setting + ": this server has no such instance; see instance:list.");
    }
    if (backends.isShared(settings.current().home()) && !backends.isShared(instance)) {
      throw new AdminException(
          setting
              + ": the instance is private to one server, so others could not use its tables. Choose another, or set the key in etc/stillpoint.cfg.");
    }
  }
}
