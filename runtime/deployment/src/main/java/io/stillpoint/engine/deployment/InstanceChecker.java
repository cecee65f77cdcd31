package io.stillpoint.engine.deployment;

import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.probe.CompatibilityCheck;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link InstanceChecks}. */
@Component
public final class InstanceChecker implements InstanceChecks {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceChecker.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A version that hangs delays its own correction by this much. */
  private static final Duration PREPARATION_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration RECHECK_TIMEOUT = Duration.ofSeconds(5);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final KnownDatabases databases;
  private final InstanceProbes probes;
  private final VersionGate gate;

  @Activate
  public InstanceChecker(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference KnownDatabases databases,
      @Reference InstanceProbes probes,
      @Reference VersionGate gate) {
    this.backends = backends;
    this.clock = clock;
    this.databases = databases;
    this.probes = probes;
    this.gate = gate;
  }

  @Override
  public CompatibilityResult check(String instance) {
    return gate.repeat(instance, () -> runAll(instance, Deadline.after(TIMEOUT)));
  }

  @Override
  public CompatibilityResult checkTrial(
      StorageEngine storage, @Nullable SnapshotEngine snapshots, Map<String, ?> properties) {
    InstanceProperties declared = InstanceProperties.of(properties);
    CompatibilityCheck.Subject subject =
        new CompatibilityCheck.Subject(
            storage, snapshots, declared.behavior().scanOrder(), declared.capacity().concurrency());
    CompatibilityCheck check =
        new CompatibilityCheck(subject, false, clock.instant(), Deadline.after(TIMEOUT));
    // Until the home is verified, nothing shows that the database is not another deployment's.
    return databases.isHomeVerified() ? check.runAll(List.of()) : check.readProbeTable();
  }

  @Override
  public void prepareForUpdate(String instance) {
    CompatibilityResult baseline = runAll(instance, Deadline.after(PREPARATION_TIMEOUT));
    baseline.problem(instance).ifPresent(problem -> LOG.warn("Before the update: {}", problem));
    gate.expectUpdate(instance, baseline);
  }

  @Override
  public CompatibilityResult resultOfUpdate(String instance) {
    return gate.resultOfUpdate(instance);
  }

  @Override
  public CompatibilityResult recheck(String instance) {
    return run(instance, Deadline.after(RECHECK_TIMEOUT), CompatibilityCheck::runReadsAndWrites);
  }

  private CompatibilityResult runAll(String instance, Deadline deadline) {
    return run(
        instance, deadline, check -> check.runAll(probes.ofMetadataStore(instance, deadline)));
  }

  private CompatibilityResult run(
      String instance, Deadline deadline, Function<CompatibilityCheck, CompatibilityResult> parts) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      return parts.apply(probes.newCheck(lease, false, deadline));
    } catch (ServiceException e) {
      return new CompatibilityResult.Incomplete(Failures.message(e));
    }
  }
}
