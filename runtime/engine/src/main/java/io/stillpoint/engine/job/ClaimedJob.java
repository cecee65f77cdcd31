package io.stillpoint.engine.job;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.FencingToken;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.api.coordination.JobQueue.Claim;
import io.stillpoint.api.coordination.JobQueue.ClaimStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.job.JobHandler.Step;
import io.stillpoint.engine.job.JobReport.Outcome;
import io.stillpoint.engine.request.FeatureException;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Drives a job that this server has claimed.
 *
 * <p>Each run performs one action (execute a step, save progress or complete the job) and then
 * schedules the next run, so runs never overlap. Saving progress also renews the lease and checks
 * the fencing token.
 *
 * <p>A reason to stop is saved before the handler removes anything, and an outcome before it enters
 * the history. A former owner can therefore do neither.
 */
final class ClaimedJob implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimedJob.class);

  private final JobRunner runner;
  private final JobKind kind;
  private final Claim claim;
  private final JobHandler handler;
  private JobProgress progress;

  /** False if the next run must save, to store new progress or to renew the lease. */
  private boolean saved = true;

  /** Passes when the lease is due for renewal. */
  private Countdown renewal;

  /** How long the job yields to requests after the next save. */
  private Duration rest = Duration.ZERO;

  /** The result to complete the job with; null until it is done. */
  private @Nullable Bytes result;

  /** Whether a step has failed. The handler may then be inconsistent, so it runs no more steps. */
  private boolean failed;

  /**
   * The reason with which the last step was asked to stop the job, or null for an ordinary step.
   */
  private @Nullable Problem stopReason;

  /** What the kind says about the job's signature; null until the first step. */
  private @Nullable JobSigning signing;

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

  /** Ends a step whose job was taken over or canceled. */
  private static final class StepAbortedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final class CurrentAttempt implements JobHandler.Attempt {
    @Override
    public FencingToken token() {
      return claim.token();
    }

    @Override
    public Bytes checkpoint() {
      return progress.checkpoint();
    }

    @Override
    public JobHandler.Work work() {
      return progress.effort().work();
    }

    @Override
    public void save(Step interim) {
      record(interim);
      abortUnless(() -> storeProgress() == ClaimStatus.HELD);
    }

    @Override
    public void confirm() {
      // Only the token decides. The read saves a write in the usual case.
      abortUnless(() -> isUnchallenged() || storeProgress() == ClaimStatus.HELD);
    }

    @Override
    public int beginRiskyWork() {
      List<String> earlier = progress.counts().silentOwners();
      // A runner that claims its own job again has not died: it had lost the metadata store.
      List<String> owners =
          new ArrayList<>(earlier.contains(token().owner()) ? List.of() : earlier);
      owners.add(token().owner());
      progress = progress.withSilentOwners(owners);
      abortUnless(() -> storeProgress() == ClaimStatus.HELD);
      return owners.size() - 1;
    }

    private boolean isUnchallenged() {
      try (Lease<CoordinationStore> store = runner.leaseStore()) {
        return store
            .service()
            .jobs()
            .find(id(), JobRunner.defaultDeadline())
            .filter(job -> job.state() == Job.State.CLAIMED && !job.cancelled())
            .filter(job ->
                job.generation() == token().generation() && job.owner().equals(token().owner()))
            .isPresent();
      }
    }

    private void abortUnless(BooleanSupplier held) {
      try {
        if (!held.getAsBoolean()) {
          throw new StepAbortedException();
        }
      } catch (StorageException | ServiceException e) {
        // Whatever is wrong with the metadata store, it is no reason to give up the job.
        throw new TransientException(Throwables.message(e), e);
      }
    }
  }

  ClaimedJob(JobRunner runner, JobKind kind, Claim claim) {
    this.runner = runner;
    this.kind = kind;
    this.claim = claim;
    this.renewal = runner.nextRenewal();
    this.progress = JobProgress.of(claim.job()).claimedAt(runner.clock().instant());
    this.countedUntil = runner.clock().nanoTime();
    this.result = progress.outcome() == null ? null : Bytes.EMPTY;
    this.handler = kind.resume(progress.forHandler(claim.job()), new CurrentAttempt());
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
      } else if (!saved) {
        next = save();
      } else if (result != null) {
        next = complete();
      } else {
        next = step();
      }
    } catch (StepAbortedException e) {
      // The next save drops a job that was taken over, and stops one that was canceled.
      saved = false;
      next = Duration.ZERO;
    } catch (StorageException | ServiceException | FeatureException e) {
      LOG.info("An attempt of job {} has failed: {}", id(), e.getMessage());
      next = handleFailure(stepping, e, Throwables.message(e));
    } catch (JobDeclinedException e) {
      LOG.info("Job {} is left to other servers: {}", id(), e.getMessage());
      declined = true;
      progress = progress.withAttempts(Math.max(0, progress.counts().attempts() - 1));
      next = handleFailure(stepping, e, Throwables.message(e));
    } catch (RuntimeException | Error e) {
      // Also catch Error: without another run, the job would stall and keep its slot forever.
      LOG.atLevel(runner.isStopping() ? Level.DEBUG : Level.ERROR)
          .setCause(e)
          .log("Job {} failed unexpectedly", id());
      next = handleFailure(stepping, e, "The job failed: " + e);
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
    stopReason = progress.stopReason();
    if (signing == null) {
      signing = kind.signing(claim.job());
    }
    if (signing instanceof JobSigning.Refused refused) {
      return refuse(refused.reason());
    }
    Step step = stopReason == null ? handler.step() : handler.stop(stopReason);
    boolean wasBlocked = blocked;
    Problem earlierProblem = progress.problem();
    blocked = step instanceof Step.Blocked || step instanceof Step.Queued;
    record(step);
    Duration delay = Duration.ZERO;
    switch (step) {
      case Step.Throttled throttled -> delay = renewLeaseIfDue(throttled.delay());
      case Step.Queued queued -> delay = renewLeaseIfDue(queued.delay());
      case Step.Blocked waiting -> delay = renewLeaseIfDue(waiting.delay());
      case Step.Done done -> result = done.result();
      case Step.Stop stop -> stop(stop.reason());
      case Step.Ended ended -> end(ended.stage(), ended.problem());
      default -> {
        rest = runner.restAfter(Duration.ofNanos(runner.clock().nanoTime() - start), handler);
        saved = false;
      }
    }
    if (blocked && !wasBlocked && runner.mayBeAtLimit()) {
      // The job no longer counts toward the limit, so the runner can claim another.
      runner.wake();
    }
    // Save a changed problem at once, so that every server reports it.
    saved &= progress.problem().equals(earlierProblem);
    return delay;
  }

  private Duration refuse(String reason) {
    new AuditEvent(Actor.SERVER, "job", id(), AuditEvent.Result.DENIED)
        .with("detail", reason)
        .record();
    end(Stage.FAILED, Problem.forOperator(Problem.Code.FAILURE, "The job was refused. " + reason));
    return Duration.ZERO;
  }

  /** Adds what a step has achieved to the progress. */
  private void record(Step step) {
    long advances = progress.counts().advances();
    if (step instanceof Step.Queued) {
      progress = progress.queued().withProblem(handler.problem());
      // Time in a queue would distort the rate.
      countedUntil = runner.clock().nanoTime();
    } else if (step instanceof Step.Blocked waiting) {
      recordWork(progress.reached(waiting.progress()));
    } else if (step instanceof Step.More more) {
      recordWork(progress.reached(more.progress()));
    } else if (step instanceof Step.Repeatable repeatable) {
      recordWork(progress.repeated(repeatable.progress(), repeatable.distance()));
    }
    if (progress.counts().advances() > advances) {
      runner.onAdvanced(id());
    }
  }

  private void recordWork(JobProgress next) {
    long now = runner.clock().nanoTime();
    progress =
        next.withWork(handler.work(), Duration.ofNanos(now - countedUntil))
            .withProblem(handler.problem());
    countedUntil = now;
  }

  private void stop(Problem reason) {
    progress = progress.stopped(JobProgress.storable(reason));
    saved = false;
  }

  private void end(Stage stage, Problem problem) {
    progress =
        progress.ended(new Outcome(stage, JobProgress.storable(problem), runner.clock().instant()));
    result = Bytes.EMPTY;
    saved = false;
  }

  /** Makes the next run a save if the renewal is due. Returns {@code delay}. */
  private Duration renewLeaseIfDue(Duration delay) {
    saved = !renewal.hasPassed();
    return delay;
  }

  /** Stores the progress under the token, which renews the lease and reveals a cancellation. */
  private ClaimStatus storeProgress() {
    ClaimStatus ownership;
    try (Lease<CoordinationStore> store = runner.leaseStore()) {
      ownership =
          store
              .service()
              .jobs()
              .checkpoint(
                  claim.token(), progress.encode(), runner.lease(), JobRunner.defaultDeadline());
    }
    if (ownership == ClaimStatus.CANCELLED) {
      progress = progress.stopped(JobProgress.CANCELED);
    }
    return ownership;
  }

  /** Saves progress. Returns the delay before the next run, or null if the job was lost. */
  private @Nullable Duration save() {
    ClaimStatus ownership = storeProgress();
    if (ownership == ClaimStatus.FENCED) {
      LOG.info("Job {} was taken over or completed by another server", id());
      runner.onFinished(this);
      return null;
    }
    saved = true;
    renewal = runner.nextRenewal();

    Duration delay = rest;
    rest = Duration.ZERO;
    return delay;
  }

  /** Stores the result. Returns null, because no further run is needed. */
  private @Nullable Duration complete() {
    Outcome outcome = progress.outcome();
    if (outcome != null) {
      runner.store().remember(claim.job(), progress);
      // The history already had the outcome of a withdrawn job.
      handler.onEnded(runner.store().findEnded(id()).flatMap(JobReport::outcome).orElse(outcome));
    }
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
    saved &= progress.counts().silentOwners().isEmpty();
    progress = progress.withSilentOwners(List.of());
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
   * Releases or stops the job after a failed step, or retries a failed save or completion.
   *
   * @return the delay before the next run, or null if this server no longer holds the job
   */
  private @Nullable Duration handleFailure(boolean stepping, Throwable failure, String cause) {
    if (!stepping) {
      return JobRunner.RETRY_DELAY;
    }
    if (!runner.isStopping()) {
      Problem problem =
          declined
              ? Problem.forOperator(Problem.Code.FAILURE, cause)
              : kind.problemOf(failure, cause);
      if (!declined && !kind.retries(failure, progress.counts().attempts()) && giveUp(problem)) {
        return Duration.ZERO;
      }
      progress = progress.withProblem(problem);
    }
    failed = true;
    try {
      return releaseForRetry();
    } catch (StorageException | ServiceException e) {
      return JobRunner.RETRY_DELAY;
    }
  }

  /**
   * Stops a running job, or ends one that cannot remove its partial work. Returns false, so that
   * the job is retried, if the metadata store accepts no write. That may be why the step has
   * failed.
   */
  private boolean giveUp(Problem problem) {
    Problem first = stopReason;
    try {
      storeProgress();
    } catch (StorageException | ServiceException e) {
      return false;
    }
    if (first == null) {
      stop(problem);
    } else {
      String remark = " Partial work may remain: ";
      end(
          Stage.FAILED,
          new Problem(
              Problem.Code.FAILURE,
              first.clientText() + remark + problem.clientText(),
              first.operatorText() + remark + problem.operatorText()));
    }
    return true;
  }

  /** Saves the failure and returns the job to the queue. Returns null, as no run follows. */
  private @Nullable Duration releaseForRetry() {
    progress = progress.withSilentOwners(List.of());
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
