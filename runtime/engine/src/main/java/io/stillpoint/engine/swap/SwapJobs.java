package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.job.JobKind;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs swaps as jobs in the {@code swap} queue.
 *
 * <p>It also polls for swap records that need a job but have none. That happens if a server crashes
 * between storing a record and submitting its job, or if the previous job was just completing.
 * Thread-safe.
 */
public final class SwapJobs implements JobKind<SwapJobHandler>, AutoCloseable {
  /** The job lease, sized to outlast one step on a slow database. */
  public static final Duration LEASE = Duration.ofSeconds(20);

  private static final Logger LOG = LoggerFactory.getLogger(SwapJobs.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final int THREADS = 2;

  private final SwapContext context;
  private final JobRunner<SwapJobHandler> runner;
  private final Future<?> polling;

  public SwapJobs(SwapContext context, Duration lease) {
    this.context = context;
    ScheduledThreadPoolExecutor executor = Threads.scheduler("stillpoint-swap", THREADS);
    runner = new JobRunner<>(context.registry(), this, executor, lease);
    polling =
        executor.scheduleWithFixedDelay(
            this::poll, POLL_INTERVAL.toMillis(), POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Submits a job for the swap unless one is already queued or running. Does not block. */
  public void submit(SwapRecord record) {
    SwapJobPayload payload = SwapJobPayload.of(record);
    runner.submit(SwapJobPayload.jobName(record, record.cutovers()), payload.encode());
  }

  private void poll() {
    try {
      for (SwapRecord record : context.records().listAll(defaultDeadline())) {
        if (!record.state().isSettled()) {
          submit(record);
        }
      }
    } catch (StorageException | ServiceException e) {
      LOG.debug("Cannot poll the swap records; will retry: {}", e.getMessage());
    } catch (RuntimeException e) {
      // An uncaught exception would silently cancel the periodic task.
      LOG.error("Unexpected failure while polling the swap records", e);
    }
  }

  /** Returns live progress if this server runs the swap, and otherwise reads the saved progress. */
  public SwapProgress.View progress(SwapRecord record) {
    return status(SwapJobPayload.of(record))
        .map(job -> job.handler().published())
        .orElseGet(() -> savedProgress(record).view());
  }

  private SwapProgress savedProgress(SwapRecord record) {
    Optional<Job> job =
        latestJob(SwapJobPayload.jobName(record, record.cutovers()))
            .or(() -> latestJob(SwapJobPayload.jobName(record, record.cutovers() - 1)));
    SwapProgress progress = SwapProgress.decode(job.map(Job::progress).orElse(Bytes.EMPTY));
    if (job.isPresent() && job.get().state() == Job.State.DONE) {
      // The job for the record's current state has not been added yet.
      progress.enter(SwapPhase.PENDING);
    }
    return progress;
  }

  private Optional<Job> latestJob(String name) {
    Optional<Job> last = Optional.empty();
    try (Lease<CoordinationStore> store = context.registry().lease()) {
      for (int attempt = 1; ; attempt++) {
        Optional<Job> job = store.service().jobs().find(name + "/" + attempt, defaultDeadline());
        if (job.isEmpty()) {
          return last;
        }
        last = job;
      }
    }
  }

  /** Returns the last failure of the swap's job on this server, or empty. */
  public String problem(SwapRecord record) {
    return status(SwapJobPayload.of(record)).map(JobRunner.Status::problem).orElse("");
  }

  private Optional<JobRunner.Status<SwapJobHandler>> status(SwapJobPayload payload) {
    return runner.status().stream()
        .filter(job -> job.handler().payload().equals(payload))
        .findFirst();
  }

  @Override
  public String queue() {
    return "swap";
  }

  @Override
  public SwapJobHandler resume(Job job) {
    return new SwapJobHandler(
        context,
        SwapJobPayload.decode(job.payload()),
        SwapJobPayload.cutovers(job.id()),
        job.progress());
  }

  @Override
  public void close() {
    polling.cancel(false);
    runner.close();
  }
}
