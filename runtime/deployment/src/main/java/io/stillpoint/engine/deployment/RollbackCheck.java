package io.stillpoint.engine.deployment;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.deployment.ownership.Decision;
import io.stillpoint.engine.deployment.timeline.Timeline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Warns of each database that was rolled back, until an operator acknowledges it, and of each whose
 * rollback would go unnoticed. Also warns while the home may be a clone.
 */
@Component(
    service = {HealthCheck.class, MetricSource.class},
    property = "hc.name=timelines")
public final class RollbackCheck implements HealthCheck, MetricSource {
  private final BackendDirectory backends;
  private final KnownDatabases databases;
  private final Timelines timelines;
  private final OwnershipGuard guard;

  @Activate
  public RollbackCheck(
      @Reference BackendDirectory backends,
      @Reference KnownDatabases databases,
      @Reference Timelines timelines,
      @Reference OwnershipGuard guard) {
    this.guard = guard;
    this.backends = backends;
    this.databases = databases;
    this.timelines = timelines;
  }

  @Override
  public Result execute() {
    Decision outside = guard.outside();
    if (outside.code().outcome() == Decision.Outcome.ISOLATE) {
      return new Result(
          Result.Status.WARN,
          "Other instances, triggers, migrations and backups wait. " + outside.message());
    }
    String warnings =
        instances().stream()
            .flatMap(instance ->
                Stream.concat(rollback(instance).stream(), overdueStamp(instance).stream()))
            .collect(Collectors.joining(" "));
    return warnings.isEmpty()
        ? new Result(Result.Status.OK, "No unacknowledged rollback")
        : new Result(Result.Status.WARN, warnings);
  }

  private Optional<String> rollback(String instance) {
    return timelines
        .unacknowledgedRollback(instance)
        .map(timeline -> describe(instance, timeline) + " Run recover.");
  }

  static String describe(String instance, Timeline rollback) {
    return "The database of '%s' was found rolled back or empty at %s. Acknowledged writes may be lost."
        .formatted(instance, Timelines.format(rollback.started()));
  }

  private Optional<String> overdueStamp(String instance) {
    return backends.isServing(instance)
            && databases.isUsed(instance)
            && timelines.isStampOverdue(instance)
        ? Optional.of(
            ("'%s' has not been stamped for over a minute, so a restore to this period would go"
                    + " unnoticed. Check that its database and the metadata store accept writes.")
                .formatted(instance))
        : Optional.empty();
  }

  @Override
  public List<Metric> metrics() {
    return instances().stream()
        .map(instance ->
            new Metric(
                "backend_rolled_back",
                "1 from a rollback of the database until an operator acknowledges it",
                Map.of("backend_instance", instance),
                rollback(instance).isPresent() ? 1 : 0))
        .toList();
  }

  private List<String> instances() {
    return backends.instances().stream().map(InstanceState::name).distinct().toList();
  }
}
