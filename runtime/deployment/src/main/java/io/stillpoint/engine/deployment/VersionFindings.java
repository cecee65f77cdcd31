package io.stillpoint.engine.deployment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendVersions;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers {@code recover} the way past a failed compatibility check. The check cannot tell which of
 * two versions that disagree is right, or whether someone has damaged the probe table.
 */
@Component
public final class VersionFindings implements FindingSource {
  private static final Logger LOG = LoggerFactory.getLogger(VersionFindings.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final BackendDirectory backends;
  private final InstanceAdmission admission;
  private final BackendVersions versions;
  private final VersionGate gate;
  private final InstanceProbes probes;

  @Activate
  public VersionFindings(
      @Reference BackendDirectory backends,
      @Reference InstanceAdmission admission,
      @Reference BackendVersions versions,
      @Reference VersionGate gate,
      @Reference InstanceProbes probes) {
    this.backends = backends;
    this.admission = admission;
    this.versions = versions;
    this.gate = gate;
    this.probes = probes;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.INSTANCES;
  }

  @Override
  public List<Finding> findings() {
    return backends.instances().stream()
        .flatMap(instance ->
            rejectedVersion(instance).map(version -> finding(instance, version)).stream())
        .toList();
  }

  private Optional<String> rejectedVersion(InstanceState instance) {
    return admission.awaitsRecovery(
            instance.name(), InstanceAdmission.Obstacle.INCOMPATIBLE_VERSION)
        ? versions.fingerprint(instance.properties())
        : Optional.empty();
  }

  private Finding finding(InstanceState instance, String version) {
    String effect =
        "Lets %s serve, and compares later versions with it. It may not find, or may damage, what earlier versions wrote."
            .formatted(version);
    return new Finding(
        "backend/" + instance.name(),
        instance.problem().orElse("")
            + " Return to the previous version of the backend, or update to a corrected one.",
        List.of(
            new Finding.Remedy(
                "accept",
                effect,
                Finding.Remedy.Kind.DISCARDS_WRITES,
                () -> accept(instance, version))));
  }

  private void accept(InstanceState instance, String version) {
    if (!rejectedVersion(instance).equals(Optional.of(version))) {
      throw new AdminException("The instance has just changed. Run recover again.");
    }
    String name = instance.name();
    gate.accept(name, version);
    Wait.until(Deadline.after(TIMEOUT), Duration.ofMillis(50), () -> backends.isServing(name));
    try (Lease<StorageEngine> lease = backends.lease(name)) {
      probes
          .newCheck(lease, false, Deadline.after(TIMEOUT))
          .replaceUnreadableProbeTable()
          .problem(name)
          .ifPresent(LOG::warn);
    }
  }
}
