package io.stillpoint.plugins.config;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.server.config.ConfigurationAudit;
import io.stillpoint.server.config.ConfigurationFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies files that the caller has found safe, and audits whether backends accept them. A backend
 * has decided once it registers the instance, which it also does with invalid settings. Not thread
 * safe.
 */
final class ConfigurationLoader {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationLoader.class);

  /** The predecessor is the instance's service before the load, which may not be gone yet. */
  private record Load(Running loaded, Optional<ServiceReference<StorageEngine>> predecessor) {}

  private final Configurations configurations;
  private final Map<String, Load> undecidedByInstance = new HashMap<>();

  ConfigurationLoader(Configurations configurations) {
    this.configurations = configurations;
  }

  /**
   * Applies a file without waiting for its component, and audits that as started.
   *
   * @param running the configuration to replace, or null for a new file
   */
  void load(@Nullable Running running, ConfigurationFile file) throws IOException {
    Map<String, String> old = running == null ? Map.of() : running.file().values();
    ConfigurationAudit.recordChange(old, file, Result.STARTED);
    var predecessor = configurations.storage(file.instance());
    Running loaded =
        running == null ? configurations.add(file) : configurations.replace(running, file);
    LOG.info("Loaded {}", file);
    if (!file.instance().isEmpty()) {
      undecidedByInstance.put(file.instance(), new Load(loaded, predecessor));
    }
  }

  /** Audits the result of each load that its backend has decided on. Does not wait for others. */
  void auditResults() {
    for (Load load : List.copyOf(undecidedByInstance.values())) {
      Running loaded = load.loaded();
      var service = configurations.storage(loaded.file().instance());
      if (service.isPresent() && !service.equals(load.predecessor())) {
        undecidedByInstance.remove(loaded.file().instance());
        ConfigurationAudit.record(
            loaded.file().toString(),
            configurations.isUnusable(loaded) ? Result.FAILED : Result.DONE,
            configurations.problem(loaded.pid()).orElse(""));
      }
    }
  }
}
