package io.stillpoint.engine.job;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.protocol.error.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Counts the stalled jobs of every kind, and warns about them. */
@Component(
    service = {MetricSource.class, HealthCheck.class},
    property = "hc.name=jobs",
    immediate = true)
public final class JobHealth implements MetricSource, HealthCheck {
  private final JobMonitor monitor;

  @Activate
  public JobHealth(@Reference JobMonitor monitor) {
    this.monitor = monitor;
  }

  private List<JobReport> stalled(JobKind kind) {
    return monitor.unfinished(kind.queue().name()).stream().filter(JobReport::isStalled).toList();
  }

  private List<JobSummary> stalledLocally() {
    return monitor.localJobs().stream()
        .map(LocalJob::summarize)
        .filter(JobSummary::stalled)
        .toList();
  }

  private static String warning(JobSummary job) {
    String which = job.hasTable() ? "for '" + job.table() + "'" : job.id();
    String text =
        "The %s job %s is stalled. %s".formatted(job.kind(), which, job.problem().orElse(""));
    return text.endsWith(".") ? text : text + ".";
  }

  @Override
  public Result execute() {
    List<String> warnings = new ArrayList<>();
    stalledLocally().forEach(job -> warnings.add(warning(job)));
    try {
      for (JobKind kind : monitor.kinds()) {
        for (JobReport report : stalled(kind)) {
          warnings.add(warning(JobAdmin.summarize(kind, report)));
        }
      }
    } catch (StorageException | ServiceException e) {
      return new Result(Result.Status.WARN, "Cannot read the progress of jobs: " + e.getMessage());
    }
    return warnings.isEmpty()
        ? new Result(Result.Status.OK, "No job is stalled")
        : new Result(Result.Status.WARN, String.join(" ", warnings));
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> metrics = new ArrayList<>();
    monitor.kinds().forEach(kind -> metrics.add(metric(kind.queue().name(), stalled(kind).size())));
    metrics.add(metric("local", stalledLocally().size()));
    return metrics;
  }

  private static Metric metric(String queue, int stalled) {
    return new Metric(
        "jobs_stalled", "Jobs without progress for a minute", Map.of("queue", queue), stalled);
  }
}
