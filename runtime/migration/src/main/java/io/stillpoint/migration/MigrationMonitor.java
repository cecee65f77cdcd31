package io.stillpoint.migration;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.migration.admin.Migrations.State;
import io.stillpoint.migration.admin.Migrations.Summary;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports the progress and lag of migrations, and warns if one is failing or behind. */
@Component(
    service = {MetricSource.class, HealthCheck.class},
    property = "hc.name=migrations")
public final class MigrationMonitor implements MetricSource, HealthCheck {
  private static final Duration USUAL_LAG = Duration.ofSeconds(5);
  private static final Duration MAX_LAG = Duration.ofMinutes(1);

  private final Migrations migrations;

  @Activate
  public MigrationMonitor(@Reference Migrations migrations) {
    this.migrations = migrations;
  }

  private Stream<Summary> open() {
    return migrations.list().stream().filter(migration -> migration.state() != State.FINISHED);
  }

  @Override
  public List<Metric> metrics() {
    return open().flatMap(MigrationMonitor::metrics).toList();
  }

  private static Stream<Metric> metrics(Summary of) {
    double lag = of.lag().toMillis() / 1e3;
    double scanned = (double) of.progress().done();
    int stopped = of.state() == State.STOPPED ? 1 : 0;
    return Stream.of(
            metric(of, "lag_seconds", "Age of the oldest change that the copy may lack", lag),
            metric(of, "items_scanned", "Items of the latest copy or comparison", scanned),
            metric(of, "stopped", "Whether a gap has stopped the migration", stopped))
        .filter(metric -> of.state() != State.UNAVAILABLE);
  }

  private static Metric metric(Summary of, String name, String description, double value) {
    return Metric.ofTable("migration_" + name, description, of.account(), of.table(), value);
  }

  @Override
  public Result execute() {
    try {
      List<Summary> behind = open().filter(MigrationMonitor::isBehind).toList();
      List<Summary> warnings = behind.stream().filter(MigrationMonitor::needsAttention).toList();
      if (!warnings.isEmpty()) {
        return new Result(Result.Status.WARN, describe(warnings));
      }
      return new Result(
          Result.Status.OK, behind.isEmpty() ? "No migration is behind" : describe(behind));
    } catch (AdminException e) {
      return new Result(Result.Status.WARN, "Cannot read the migrations: " + e.getMessage());
    }
  }

  private static String describe(List<Summary> migrations) {
    return migrations.stream().map(MigrationMonitor::describe).collect(Collectors.joining(" "));
  }

  private static String describe(Summary of) {
    return "The migration of '%s' is %s, %d s behind. %s"
        .formatted(of.table(), of.state(), of.lag().toSeconds(), of.problem())
        .strip();
  }

  private static boolean isBehind(Summary migration) {
    return migration.state() != State.FOLLOWING
        || !migration.problem().isEmpty()
        || migration.lag().compareTo(USUAL_LAG) > 0;
  }

  /** A copy that has yet to catch up is behind by nature. Any can ride out a brief failure. */
  private static boolean needsAttention(Summary migration) {
    boolean failing = migration.problemCode() == Problem.Code.FAILURE;
    boolean late = migration.lag().compareTo(MAX_LAG) > 0;
    return switch (migration.state()) {
      case STOPPED, UNAVAILABLE, UNSIGNED -> true;
      case FOLLOWING, FINISHING -> late;
      case COMPARING -> late && (failing || migration.compared().isPresent());
      case COPYING, CATCHING_UP -> late && failing;
      case FINISHED -> false;
    };
  }
}
