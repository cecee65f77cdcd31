package io.stillpoint.plugins.config;

import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.server.config.ConfigurationAudit;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the audit trail each change that does not wait for its component, and later the
 * result. A backend has decided once it registers the instance, which it also does with invalid
 * settings. One thread at a time may make changes.
 */
final class AuditedChanges {
  private static final Logger LOG = LoggerFactory.getLogger(AuditedChanges.class);

  /** The predecessor is the instance's service before the load, which may not be gone yet. */
  private record Load(Running loaded, Optional<StorageService> predecessor) {}

  private final Configurations configurations;
  private final Map<String, Load> undecidedByInstance = new ConcurrentHashMap<>();

  AuditedChanges(Configurations configurations) {
    this.configurations = configurations;
  }

  /** Applies a definition, in place of a running one unless that is null. */
  void load(@Nullable Running running, Definition wanted) throws IOException {
    recordSuperseded(wanted.instance());
    Map<String, String> old = running == null ? Map.of() : running.definition().values();
    ConfigurationAudit.recordChange(wanted.toString(), old, wanted.values(), Result.STARTED);
    Optional<StorageService> predecessor = configurations.storage(wanted.instance());
    Running loaded =
        running == null ? configurations.add(wanted) : configurations.replace(running, wanted);
    LOG.info("Loaded {}", wanted);
    if (!wanted.instance().isEmpty()) {
      undecidedByInstance.put(wanted.instance(), new Load(loaded, predecessor));
    } else if (!ModelProblems.isMisnamed(wanted)) {
      recordCompletion(wanted);
    }
  }

  void unload(Running running) throws IOException {
    recordSuperseded(running.definition().instance());
    ConfigurationAudit.record(running.definition().toString(), Result.STARTED, "Deleted");
    running.configuration().delete();
    LOG.info("Unloaded {}", running.definition());
    recordCompletion(running.definition());
  }

  /** Gives an instance's last load its result, before another change takes its place. */
  private void recordSuperseded(String instance) {
    recordResults();
    Load undecided = undecidedByInstance.remove(instance);
    if (undecided != null) {
      ConfigurationAudit.record(
          undecided.loaded().definition().toString(),
          Result.CANCELED,
          "Changed again or deleted before its backend had answered");
    }
  }

  /** The server's own components record the result themselves. */
  private static void recordCompletion(Definition definition) {
    if (!ModelProblems.configuresServer(definition)) {
      ConfigurationAudit.record(definition.toString(), Result.DONE, "");
    }
  }

  /**
   * Returns an instance's service, unless that still has the settings from before the last load.
   */
  Optional<StorageService> currentService(String instance) {
    Load load = undecidedByInstance.get(instance);
    Optional<StorageService> service = configurations.storage(instance);
    return load != null && service.equals(load.predecessor()) ? Optional.empty() : service;
  }

  /** Records the result of each load that its backend has decided on. Does not wait for others. */
  void recordResults() {
    undecidedByInstance.forEach((instance, load) -> {
      if (currentService(instance).isPresent()) {
        undecidedByInstance.remove(instance);
        Running loaded = load.loaded();
        ConfigurationAudit.record(
            loaded.definition().toString(),
            configurations.isUnusable(loaded) ? Result.FAILED : Result.DONE,
            configurations.problem(loaded.pid()).orElse(""));
      }
    });
  }
}
