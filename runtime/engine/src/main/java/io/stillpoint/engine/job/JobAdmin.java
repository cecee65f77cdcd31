package io.stillpoint.engine.job;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.JobAction;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link Jobs} for every kind that the {@link JobMonitor} knows, and counts the listed
 * jobs.
 */
@Component(service = {Jobs.class, MetricSource.class})
public final class JobAdmin implements Jobs, MetricSource {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration HOME_RESTART_TIMEOUT = Duration.ofMinutes(5);

  private final RequestSuspensions suspensions;
  private final EngineClock clock;
  private final Metadata metadata;
  private final JobMonitor monitor;

  /**
   * A job that an operator has named. Its methods block, and fail like those of {@link JobMonitor}.
   */
  private interface Handle {
    /** Reads the latest state. Unlike a listing, this fails rather than guess an outcome. */
    JobSummary read();

    /** Returns false if the job was no longer running. */
    boolean cancel();

    String cancelAdvice();
  }

  private record QueuedHandle(Metadata metadata, JobMonitor monitor, JobKind kind, Job job)
      implements Handle {
    @Override
    public JobSummary read() {
      JobReport report = monitor.find(job.id()).orElseThrow(() -> notFound(job.id()));
      return kind.describe(report).summarize(report);
    }

    @Override
    public boolean cancel() {
      try (Lease<CoordinationStore> store = metadata.lease()) {
        return kind.cancel(job, store.service().jobs());
      }
    }

    @Override
    public String cancelAdvice() {
      return kind.cancelAdvice(job);
    }
  }

  private record LocalHandle(LocalJob job) implements Handle {
    @Override
    public JobSummary read() {
      return job.summarize();
    }

    @Override
    public boolean cancel() {
      job.cancel();
      return true;
    }

    @Override
    public String cancelAdvice() {
      return job.cancelAdvice();
    }
  }

  @Activate
  public JobAdmin(
      @Reference RequestSuspensions suspensions,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference JobMonitor monitor) {
    this.suspensions = suspensions;
    this.clock = clock;
    this.metadata = metadata;
    this.monitor = monitor;
  }

  private static <T> T run(Supplier<T> command) {
    return AdminErrors.translate("job:list", command);
  }

  @Override
  public List<JobSummary> list() {
    List<JobSummary> jobs = new ArrayList<>();
    monitor.kinds().forEach(kind -> jobs.addAll(run(() -> list(kind))));
    monitor.localJobs().forEach(job -> jobs.add(job.summarize()));
    jobs.sort(Comparator.comparing(JobSummary::startedAt).thenComparing(JobSummary::id));
    return jobs;
  }

  private Collection<JobSummary> list(JobKind kind) {
    Map<String, JobSummary> byId = new HashMap<>();
    for (JobReport report : monitor.unfinished(kind.queue().name())) {
      JobSummary job = summarize(kind, report);
      byId.put(job.id(), job);
    }
    // Read second, so that a job which ends meanwhile is not missed.
    Instant since = clock.instant().minus(JobMonitor.HISTORY);
    monitor.store(kind.queue().name()).history().stream()
        .filter(ended -> !ended.endedBefore(since))
        .map(ended -> summarize(kind, ended))
        .forEach(job -> byId.put(job.id(), job));
    for (JobDescription ended : kind.history(since)) {
      JobSummary job = ended.summarize();
      byId.put(job.id(), job);
    }
    return byId.values();
  }

  /** Summarizes a job even if its kind cannot describe it, so that it never hides the others. */
  static JobSummary summarize(JobKind kind, JobReport report) {
    try {
      return kind.describe(report).summarize(report);
    } catch (RuntimeException e) {
      String reason = "Cannot read the state of the job: " + Throwables.message(e);
      return new JobDescription(kind.queue().name(), "Job " + report.job().id(), Stage.RUNNING)
          .problem(Problem.forOperator(Problem.Code.FAILURE, reason))
          .summarize(report);
    }
  }

  @Override
  public List<Metric> metrics() {
    List<JobSummary> jobs = list();
    List<Metric> metrics = new ArrayList<>();
    jobs.stream()
        .collect(
            Collectors.groupingBy(job -> Map.of("kind", job.kind(), "state", job.state().name())))
        .forEach((labels, group) ->
            metrics.add(
                new Metric(
                    "jobs",
                    "Unfinished jobs and those that ended in the last day",
                    labels,
                    group.size())));
    long waiting =
        jobs.stream()
            .filter(
                job -> !job.finished() && (job.stalled() || job.problemCode() != Problem.Code.NONE))
            .count();
    metrics.add(
        new Metric(
            "jobs_with_problems",
            "Unfinished jobs that report a problem",
            Map.of(),
            (double) waiting));
    return metrics;
  }

  @Override
  public JobSummary await(String id, Predicate<JobSummary> keepWaiting) {
    Handle found = acrossHomeRestart(() -> find(id));
    Deadline nextReport = Deadline.after(REPORT_INTERVAL);
    while (true) {
      JobSummary job = acrossHomeRestart(() -> run(found::read));
      if (!job.stage().isInProgress()) {
        return job;
      }
      if (nextReport.hasPassed()) {
        if (!keepWaiting.test(job)) {
          return job;
        }
        nextReport = Deadline.after(REPORT_INTERVAL);
      }
      if (!Wait.pause(POLL_INTERVAL)) {
        return job;
      }
    }
  }

  /** Repeats a read that fails while the home instance's bundle or settings are being replaced. */
  private <T> T acrossHomeRestart(Supplier<T> read) {
    BooleanSupplier restarting = () -> suspensions.find(metadata.home()) != null;
    AtomicBoolean wasRestarting = new AtomicBoolean();
    return Retry.on(AdminException.class, e -> wasRestarting.get() || restarting.getAsBoolean())
        .withBackoff(new Backoff(POLL_INTERVAL, POLL_INTERVAL))
        .call(
            Deadline.after(HOME_RESTART_TIMEOUT),
            () -> {
              wasRestarting.set(restarting.getAsBoolean());
              return read.get();
            });
  }

  @Override
  public void cancel(String id) {
    Handle found = find(id);
    JobSummary job = run(found::read);
    if (!job.finished() && !job.actions().contains(JobAction.CANCEL)) {
      throw new AdminException("Job " + id + " was not canceled. " + found.cancelAdvice());
    }
    if (job.finished() || !run(found::cancel)) {
      throw new AdminException("Job " + id + " is no longer running; see job:list.");
    }
  }

  private Handle find(String id) {
    for (LocalJob job : monitor.localJobs()) {
      if (job.id().equals(id)) {
        return new LocalHandle(job);
      }
    }
    // Keep text that cannot be an ID away from the metadata store.
    if (ID_PATTERN.matcher(id).matches()) {
      for (JobKind kind : monitor.kinds()) {
        Optional<Job> job = run(() -> monitor.find(kind.queueId(id))).map(JobReport::job);
        if (job.isPresent() && job.get().queue().equals(kind.queue().name())) {
          return new QueuedHandle(metadata, monitor, kind, job.get());
        }
      }
    }
    throw notFound(id);
  }

  private static AdminException notFound(String id) {
    return new AdminException("There is no job '" + id + "'; see job:list.");
  }
}
