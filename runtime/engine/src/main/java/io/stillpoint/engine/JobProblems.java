package io.stillpoint.engine;

import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupJob;
import io.stillpoint.backup.JobRecords;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobMonitor.Report;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.table.swap.SwapJobs;
import io.stillpoint.engine.table.ttl.ExpiryJobs;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Names the failing and stalled jobs of all queues, and warns about the stalled ones. */
@Component(
    service = {MetricSource.class, HealthCheck.class},
    property = "hc.name=jobs",
    immediate = true)
public final class JobProblems implements MetricSource, HealthCheck {
  private static final List<String> QUEUES =
      List.of(JobRecords.QUEUE, SwapJobs.QUEUE, BackfillJobs.QUEUE, ExpiryJobs.QUEUE);

  private final NameRegistry registry;
  private final JobMonitor monitor;

  /** A report with the names that operators know its job by. */
  record Problem(String id, String kind, String account, String table, Report report) {}

  @Activate
  public JobProblems(@Reference NameRegistry registry, @Reference JobMonitor monitor) {
    this.registry = registry;
    this.monitor = monitor;
    QUEUES.forEach(monitor::watch);
  }

  /** Lists the problems of some queues. Blocks, and fails like {@link JobMonitor#check}. */
  List<Problem> list(List<String> queues) {
    List<Problem> problems = new ArrayList<>();
    List<TableRegistration> tables = new ArrayList<>();
    Supplier<List<TableRegistration>> listedOnce =
        () -> {
          if (tables.isEmpty()) {
            tables.addAll(registry.listAll(TableData.defaultDeadline()));
          }
          return tables;
        };
    queues.forEach(
        queue -> monitor.check(queue).forEach(report -> problems.add(name(report, listedOnce))));
    return problems;
  }

  private static Problem name(Report report, Supplier<List<TableRegistration>> tables) {
    Job job = report.job();
    return switch (job.queue()) {
      case JobRecords.QUEUE -> {
        BackupJob backup = JobRecords.requestOf(job);
        yield new Problem(
            backup.id(),
            backup.kind().label(),
            backup.table().account(),
            backup.table().name(),
            report);
      }
      case SwapJobs.QUEUE -> {
        String[] key = SwapJobs.keyOf(job).split("/", 2);
        yield new Problem(job.id(), "swap", key[0], key[1], report);
      }
      case BackfillJobs.QUEUE -> name(report, "backfill", BackfillJobs.tableOf(job), tables.get());
      default -> name(report, "ttl", ExpiryJobs.tableOf(job), tables.get());
    };
  }

  private static Problem name(
      Report report, String kind, TableId table, List<TableRegistration> tables) {
    String id = report.job().id();
    return tables.stream()
        .filter(row -> row.table().equals(table))
        .findAny()
        .map(row -> new Problem(id, kind, row.account(), row.name(), report))
        .orElse(new Problem(id, kind, "", table.toString(), report));
  }

  @Override
  public Result execute() {
    try {
      List<String> stalled =
          list(QUEUES).stream()
              .filter(problem -> problem.report().isStalled())
              .map(
                  problem ->
                      "The %s job for '%s' is stalled. %s"
                          .formatted(
                              problem.kind(), problem.table(), problem.report().describe("")))
              .toList();
      return stalled.isEmpty()
          ? new Result(Result.Status.OK, "No job is stalled")
          : new Result(Result.Status.WARN, String.join(" ", stalled));
    } catch (StorageException | ServiceException e) {
      return new Result(Result.Status.WARN, "Cannot read the progress of jobs: " + e.getMessage());
    }
  }

  @Override
  public List<Metric> metrics() {
    return QUEUES.stream()
        .map(
            queue ->
                new Metric(
                    "jobs_stalled",
                    "Jobs without progress for a minute",
                    Map.of("queue", queue),
                    (double) monitor.check(queue).stream().filter(Report::isStalled).count()))
        .toList();
  }
}
