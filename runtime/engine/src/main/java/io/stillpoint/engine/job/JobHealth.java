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
    return monitor.unfinished(kind.queue()).stream().filter(JobReport::isStalled).toList();
  }

  @Override
  public Result execute() {
    List<String> warnings = new ArrayList<>();
    try {
      for (JobKind kind : monitor.kinds()) {
        for (JobReport report : stalled(kind)) {
          JobSummary job = JobAdmin.summarize(kind, report);
          warnings.add(
              "The %s job for '%s' is stalled. %s"
                  .formatted(job.kind(), job.table(), report.explain("")));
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
    return monitor.kinds().stream()
        .map(
            kind ->
                new Metric(
                    "jobs_stalled",
                    "Jobs without progress for a minute",
                    Map.of("queue", kind.queue()),
                    stalled(kind).size()))
        .toList();
  }
}
