package io.stillpoint.engine.job;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the jobs that fail or have stalled, on any server.
 *
 * <p>The monitor reads the stored progress of each job, and measures with its own clock how long
 * that stays the same. It therefore needs nothing from the job's owner, which may hang or be gone,
 * and the servers' clocks need not agree. Thread-safe.
 */
@Component(service = JobMonitor.class)
public final class JobMonitor implements AutoCloseable {
  /** How long a job can go without progress before it counts as stalled. */
  public static final Duration STALL_TIME = Duration.ofMinutes(1);

  private static final Logger LOG = LoggerFactory.getLogger(JobMonitor.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
  private static final int MAX_JOBS = 10_000;

  private final NameRegistry registry;

  /** Not a runner's executor, whose threads may be the ones that hang. */
  private final Scheduler poller;

  /** The latest observations, by queue and job ID. */
  private final Map<String, Map<String, Observation>> queues = new ConcurrentHashMap<>();

  private record Observation(long advances, long since) {}

  /**
   * A job that has failed since it last advanced, or has stalled.
   *
   * @param idle for how long this server has seen no progress
   * @param problem the last failure or obstacle, or empty if there was none
   */
  public record Report(Job job, Duration idle, String problem) {
    public boolean isStalled() {
      return idle.compareTo(STALL_TIME) >= 0;
    }

    /**
     * Describes the job's condition for an operator.
     *
     * @param known what the job's own record says, or empty; included in the result
     */
    public String describe(String known) {
      String cause = known.contains(problem) ? known : (known + " " + problem).strip();
      if (!isStalled()) {
        return cause;
      }
      return "No progress for %d min. %s"
          .formatted(
              idle.toMinutes(),
              cause.isEmpty()
                  ? "It has reported no error; its last owner is " + job.owner() + "."
                  : cause);
    }
  }

  @Activate
  public JobMonitor(@Reference NameRegistry registry) {
    this.registry = registry;
    poller = new Scheduler(registry.clock(), "job-monitor", 1);
    poller.repeat(this::poll, POLL_INTERVAL, POLL_INTERVAL);
  }

  /** Starts observing a queue in the background. Does not block. */
  public void watch(String queue) {
    queues.putIfAbsent(queue, Map.of());
  }

  private void poll() {
    try {
      queues.keySet().forEach(this::check);
    } catch (RuntimeException e) {
      LOG.debug("Cannot read the progress of jobs; will retry", e);
    }
  }

  /**
   * Reads a queue, and reports its failing and stalled jobs, oldest first. Blocks, and fails like
   * the methods of {@link NameRegistry}.
   */
  public List<Report> check(String queue) {
    List<Job> jobs;
    try (Lease<CoordinationStore> store = registry.lease()) {
      jobs = store.service().jobs().unfinished(queue, MAX_JOBS, JobRunner.defaultDeadline());
    }
    long now = registry.clock().nanoTime();
    Map<String, Observation> before = queues.getOrDefault(queue, Map.of());
    Map<String, Observation> after = new HashMap<>();
    List<Report> reports = new ArrayList<>();
    for (Job job : jobs) {
      JobProgress progress = JobProgress.of(job);
      Observation seen = before.get(job.id());
      // A job that has never been claimed waits for its turn.
      if (seen == null || seen.advances() != progress.advances() || job.generation() == 0) {
        seen = new Observation(progress.advances(), now);
      }
      after.put(job.id(), seen);
      Report report = new Report(job, Duration.ofNanos(now - seen.since()), progress.problem());
      if (report.isStalled() || !report.problem().isEmpty()) {
        reports.add(report);
      }
    }
    queues.put(queue, after);
    return reports;
  }

  @Deactivate
  @Override
  public void close() {
    poller.close();
  }
}
