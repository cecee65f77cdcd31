package io.stillpoint.engine.job;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a job that this server has claimed.
 *
 * <p>Each run performs one action (execute a step, save progress or complete the job) and then
 * schedules the next run, so runs never overlap. Saving progress also renews the lease and checks
 * the fencing token.
 */
final class ClaimedJob implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimedJob.class);
  private static final Bytes CANCELED_RESULT = Bytes.utf8("cancelled");

  private final JobRunner runner;
  private final Claim claim;
  private final JobHandler handler;
  private JobProgress progress;

  /** False if the next run must save, to store new progress or to renew the lease. */
  private boolean saved = true;

  /** Passes when the lease is due for renewal. */
  private Countdown renewal;

  /** How long the job yields to requests after the next save. */
  private Duration rest = Duration.ZERO;

  /** The result to complete the job with; null until it is done or canceled. */
  private @Nullable Bytes result;

  /** Whether a step has failed. The handler may then be inconsistent, so it runs no more steps. */
  private boolean failed;

  /** Whether the failure was a {@link JobDeclinedException}. */
  private boolean declined;

  /** The clock's nanoseconds up to which the time spent on the job has been counted. */
  private long countedUntil;

  /** Whether the job is blocked, and therefore exempt from the runner's concurrency limit. */
  private volatile boolean blocked;

  /** Ends the current wait of a blocked job, or is null. Guarded by this, like the next field. */
  private @Nullable Alarm alarm;

  /** Whether {@link #resume} was called while the job was not waiting. */
  private boolean resumed;

  /** Runs the job once, whether its time comes first or {@link #resume} does. */
  private final class Alarm implements Runnable {
    @Override
    public void run() {
      synchronized (ClaimedJob.this) {
        if (!equals(alarm)) {
          return;
        }
        alarm = null;
      }
      ClaimedJob.this.run();
    }
  }

  ClaimedJob(JobRunner runner, Claim claim, JobHandler handler) {
    this.runner = runner;
    this.claim = claim;
    this.handler = handler;
    this.renewal = runner.nextRenewal();
    this.progress = JobProgress.of(claim.job()).claimedAt(runner.clock().instant());
    this.countedUntil = runner.clock().nanoTime();
    this.result = claim.job().cancelled() ? CANCELED_RESULT : null;
  }

  String id() {
    return claim.job().id();
  }

  boolean isBlocked() {
    return blocked;
  }

  void close() {
    handler.close();
  }

  @Override
  public void run() {
    boolean stepping = result == null && saved && !failed;
    Duration next;
    try {
      if (failed) {
        next = releaseForRetry();
      } else if (result != null) {
        next = complete();
      } else if (saved) {
        next = step();
      } else {
        next = save();
      }
    } catch (StorageException | ServiceException e) {
      LOG.info("Job {} will be retried: {}", id(), e.getMessage());
      next = handleFailure(stepping, Throwables.message(e));
    } catch (JobDeclinedException e) {
      LOG.info("Job {} is left to other servers: {}", id(), e.getMessage());
      declined = true;
      next = handleFailure(stepping, Throwables.message(e));
    } catch (RuntimeException | Error e) {
      // Also catch Error: without another run, the job would stall and keep its slot forever.
      LOG.error("Job {} failed unexpectedly", id(), e);
      next = handleFailure(stepping, "The job failed: " + e);
    }
    if (next != null) {
      scheduleRun(next);
    }
  }

  private synchronized void scheduleRun(Duration delay) {
    if (blocked && !failed && !delay.isZero()) {
      alarm = new Alarm();
      runner.schedule(alarm, resumed ? Duration.ZERO : delay);
      resumed = false;
    } else {
      runner.schedule(this, delay);
    }
  }

  /** Ends the job's current wait, or else its next. Thread-safe. */
  synchronized void resume() {
    if (alarm == null) {
      resumed = true;
    } else {
      runner.schedule(alarm, Duration.ZERO);
    }
  }

  /** Executes one step and returns the delay before the next run. */
  private Duration step() {
    long start = runner.clock().nanoTime();
    JobHandler.Step step = handler.step();
    boolean wasBlocked = blocked;
    Problem earlierProblem = progress.problem();
    blocked = step instanceof JobHandler.Step.Blocked || step instanceof JobHandler.Step.Queued;
    Duration delay = Duration.ZERO;
    if (step instanceof JobHandler.Step.Throttled throttled) {
      delay = renewLeaseIfDue(throttled.delay());
    } else if (step instanceof JobHandler.Step.Queued queued) {
      // Waiting for a turn counts as an advance, so that the job is not reported as stalled.
      advanceTo(progress.checkpoint());
      progress = progress.withProblem(handler.problem());
      // Time in a queue would distort the rate.
      countedUntil = runner.clock().nanoTime();
      delay = renewLeaseIfDue(queued.delay());
    } else if (step instanceof JobHandler.Step.Blocked waiting) {
      record(waiting.progress());
      delay = renewLeaseIfDue(waiting.delay());
    } else if (step instanceof JobHandler.Step.Done done) {
      result = done.result();
    } else if (step instanceof JobHandler.Step.More more) {
      record(more.progress());
      rest = runner.restAfter(Duration.ofNanos(runner.clock().nanoTime() - start), handler);
      saved = false;
    }
    if (blocked && !wasBlocked && runner.mayBeAtLimit()) {
      // The job no longer counts toward the limit, so the runner can claim another.
      runner.wake();
    }
    // Save a changed problem at once, so that every server reports it.
    saved &= progress.problem().equals(earlierProblem);
    return delay;
  }

  private void record(Bytes checkpoint) {
    if (!checkpoint.equals(progress.checkpoint())) {
      advanceTo(checkpoint);
    }
    long now = runner.clock().nanoTime();
    progress =
        progress
            .withWork(handler.work(), Duration.ofNanos(now - countedUntil))
            .withProblem(handler.problem());
    countedUntil = now;
  }

  private void advanceTo(Bytes checkpoint) {
    progress = progress.advancedTo(checkpoint);
    runner.onAdvanced(id());
  }

  /** Makes the next run a save if the renewal is due. Returns {@code delay}. */
  private Duration renewLeaseIfDue(Duration delay) {
    saved = !renewal.hasPassed();
    return delay;
  }

  /** Saves progress. Returns the delay before the next run, or null if the job was lost. */
  private @Nullable Duration save() {
    ClaimStatus ownership;
    try (Lease<CoordinationStore> store = runner.leaseStore()) {
      ownership =
          store
              .service()
              .jobs()
              .checkpoint(
                  claim.token(), progress.encode(), runner.lease(), JobRunner.defaultDeadline());
    }
    if (ownership == ClaimStatus.FENCED) {
      LOG.info("Job {} was taken over or completed by another server", id());
      runner.onFinished(this);
      return null;
    }
    saved = true;
    renewal = runner.nextRenewal();
    if (ownership == ClaimStatus.CANCELLED) {
      result = CANCELED_RESULT;
    }
    Duration delay = rest;
    rest = Duration.ZERO;
    return delay;
  }

  /** Stores the result. Returns null, because no further run is needed. */
  private @Nullable Duration complete() {
    try (Lease<CoordinationStore> store = runner.leaseStore()) {
      if (!store
          .service()
          .jobs()
          .complete(claim.token(), requireNonNull(result), JobRunner.defaultDeadline())) {
        LOG.info("Job {} was taken over before this server could complete it", id());
      }
    }
    runner.onFinished(this);
    return null;
  }

  /**
   * Saves and releases the job at shutdown, so that another server can resume it immediately. Must
   * not be called during a run.
   */
  void suspend() {
    try {
      if (!saved && save() == null) {
        return;
      }
      if (result != null) {
        complete();
        return;
      }
      release(Duration.ZERO);
    } catch (StorageException | ServiceException e) {
      LOG.info(
          "Cannot release job {}; it will resume when its lease expires: {}", id(), e.getMessage());
    }
    runner.onFinished(this);
  }

  /** Returns the job to the queue. Returns false if this server no longer owned it. */
  private boolean release(Duration delay) {
    try (Lease<CoordinationStore> store = runner.leaseStore()) {
      return store.service().jobs().release(claim.token(), delay, JobRunner.defaultDeadline());
    }
  }

  /**
   * Releases the job after a failed step, or retries a failed save or completion.
   *
   * @return the delay before the next run, or null if this server no longer holds the job
   */
  private @Nullable Duration handleFailure(boolean stepping, String reason) {

    if (!stepping) {
      return JobRunner.RETRY_DELAY;
    }
    failed = true;
    if (!runner.isStopping()) {
      progress = progress.withProblem(Problem.forOperator(Problem.Code.FAILURE, reason));
    }
    try {
      return releaseForRetry();
    } catch (StorageException | ServiceException e) {
      return JobRunner.RETRY_DELAY;
    }
  }

  /** Saves the failure and returns the job to the queue. Returns null, as no run follows. */
  private @Nullable Duration releaseForRetry() {
    boolean stillOwned = save() != null;
    if (stillOwned) {
      Duration delay = declined ? JobRunner.POLL_INTERVAL : runner.retryDelay(id());
      if (release(delay)) {
        // A declined job becomes claimable after one poll interval, and this server wakes after
        // two. Every other server polls in between.
        runner.onReleased(this, declined ? delay.multipliedBy(2) : delay);
      } else {
        runner.onFinished(this);
      }
    }
    return null;
  }
}
