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

  private Stream<Summary> unfinished() {
    return migrations.list().stream().filter(migration -> migration.state() != State.FINISHED);
  }

  @Override
  public List<Metric> metrics() {
    return unfinished().flatMap(MigrationMonitor::metrics).toList();
  }

  private static Stream<Metric> metrics(Summary migration) {
    if (migration.state() == State.UNAVAILABLE) {
      return Stream.empty();
    }
    double lag = migration.lag().toMillis() / 1e3;
    double scanned = (double) migration.progress().done();
    int stopped = migration.state() == State.STOPPED ? 1 : 0;
    return Stream.of(
        metric(migration, "lag_seconds", "Age of the oldest change that the copy may lack", lag),
        metric(migration, "items_scanned", "Items of the latest copy or comparison", scanned),
        metric(migration, "stopped", "Whether a gap has stopped the migration", stopped));
  }

  private static Metric metric(Summary migration, String name, String description, double value) {
    return Metric.ofTable(
        "migration_" + name, description, migration.account(), migration.table(), value);
  }

  @Override
  public Result execute() {
    try {
      List<Summary> noteworthy = unfinished().filter(MigrationMonitor::isNoteworthy).toList();
      List<Summary> warnings =
          noteworthy.stream().filter(MigrationMonitor::needsAttention).toList();
      if (!warnings.isEmpty()) {
        return new Result(Result.Status.WARN, describe(warnings));
      }
      return new Result(
          Result.Status.OK, noteworthy.isEmpty() ? "No migration is behind" : describe(noteworthy));
    } catch (AdminException e) {
      return new Result(Result.Status.WARN, "Cannot read the migrations: " + e.getMessage());
    }
  }

  private static String describe(List<Summary> migrations) {
    return migrations.stream().map(MigrationMonitor::describe).collect(Collectors.joining(" "));
  }

  private static String describe(Summary migration) {
    return "The migration of '%s' is %s, %d s behind. %s"
        .formatted(
            migration.table(),
            migration.state(),
            migration.lag().toSeconds(),
            migration.problem().orElse(""))
        .strip();
  }

  private static boolean isNoteworthy(Summary migration) {
    return migration.state() != State.FOLLOWING
        || migration.problem().isPresent()
        || migration.lag().compareTo(USUAL_LAG) > 0;
  }

  /** Returns whether to warn. A failure that has not yet made the copy late is no reason. */
  private static boolean needsAttention(Summary migration) {
    boolean failing = migration.problemCode() == Problem.Code.FAILURE;
    boolean late = migration.lag().compareTo(MAX_LAG) > 0;
    boolean hasCaughtUpBefore = migration.compared().isPresent();
    return switch (migration.state()) {
      // These make no progress. UNSIGNED means that this server does not trust the stored source.
      case STOPPED, UNAVAILABLE, UNSIGNED -> true;
      case FOLLOWING, FINISHING -> late;
      // Until it has first caught up, a copy's lag is its age, so being late alone means nothing.
      case COMPARING -> late && (failing || hasCaughtUpBefore);
      case COPYING, CATCHING_UP -> late && failing;
      case FINISHED -> false;
    };
  }
}
