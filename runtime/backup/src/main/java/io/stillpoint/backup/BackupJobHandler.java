package io.stillpoint.backup;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.backup.JobStatus.State;
import io.stillpoint.backup.files.SourceCursor;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.dynamodb.FeatureErrors;
import io.stillpoint.engine.job.JobDeclinedException;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.JobHandler.Step;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one attempt of a {@link BackupJob}, and handles takeover, retries, failure and cancellation
 * for every kind.
 *
 * <p>An attempt starts by updating the job's record. All its later updates expect its own last
 * revision, so they fail after a takeover or cancellation.
 */
abstract class BackupJobHandler implements JobHandler {
  static final Duration STEP_DURATION = Duration.ofSeconds(1);

  /** Asks for another step. {@link #step} supplies the checkpoint. */
  static final Step CONTINUE = new Step.More(Bytes.EMPTY);

  private static final Logger LOG = LoggerFactory.getLogger(BackupJobHandler.class);
  private static final Duration WAIT_INTERVAL = Duration.ofMillis(250);

  /** With the runner's backoff, a job can go without progress for about ten minutes. */
  private static final int MAX_ATTEMPTS = 60;

  final BackupContext context;
  private final BooleanSupplier isServerStopping;
  private final Throttle throttle;
  private BackupJob job;

  /** Whether this attempt has checked the record's signature, if it needs one, and updated it. */
  private boolean started;

  private List<String> yieldsTo = List.of();

  /** Counts the steps whose progress the job's record does not show. */
  private long unrecordedSteps;

  /**
   * Creates a handler.
   *
   * @param isServerStopping becomes true before the server interrupts running steps, whose failures
   *     then do not count against the job
   */
  BackupJobHandler(BackupContext context, BooleanSupplier isServerStopping, BackupJob job) {
    this.context = context;
    this.isServerStopping = isServerStopping;
    this.job = job;
    throttle = new Throttle(context.host().clock());
  }

  /** Does about {@link #STEP_DURATION} of work. */
  abstract Step advance();

  /**
   * Removes the partial work of a stopping job. Returns false, and removes nothing, if the work is
   * already complete.
   */
  abstract boolean rollBack();

  /** Removes metadata that a finished job no longer needs. */
  void onFinished() {}

  /** Called after {@link #save} has stored a status. */
  void onSaved() {}

  @Override
  public final Step step() {
    BackupJob stored =
        context
            .jobs()
            .find(job.id())
            .orElseThrow(() -> new TransientException("The metadata store no longer has the job."));
    if (stored.status().isFinished()) {
      onFinished();
      stored.sensitivePart().ifPresent(record -> context.signer().revoke(record.key()));
      return new Step.Done(Bytes.EMPTY);
    }
    boolean stopping = stored.status().state() == State.STOPPING;
    if (stopping) {
      // Cleaning up needs no signature. If the record says RUNNING again, it must be checked anew.
      job = context.jobs().save(stored, stored.status().withNextAttempt());
      started = false;
    } else if (!started) {
      requireSigned(stored);
      job = context.jobs().save(stored, stored.status().withNextAttempt());
      started = true;
    } else if (stored.revision() != job.revision()) {
      throw new TransientException("Another server has taken over the job.");
    }
    Step step;
    try {
      step = stopping ? stop() : advance();
    } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
      close();
      step = handleFailure(e, stopping);
    }
    return step instanceof Step.More ? new Step.More(position()) : step;
  }

  /**
   * Checks the signature of a job that reads the server's own files, so that write access to the
   * metadata store is not enough to start one. Without a valid signature, leaves the job to a later
   * retry or another server, and does not use up an attempt.
   */
  private void requireSigned(BackupJob stored) {
    Optional<String> problem = stored.sensitivePart().flatMap(context.signer()::findProblem);
    if (problem.isPresent()) {
      throw new JobDeclinedException(problem.get());
    }
  }

  /** Returns the runner's checkpoint. By default it only shows that the job advances. */
  Bytes position() {
    JobStatus status = status();
    return Bytes.utf8(
        List.of(
                status.state(),
                status.activity().phase(),
                status.verifiedParts(),
                status.checkpoint(),
                unrecordedSteps)
            .toString());
  }

  @Override
  public final Problem problem() {
    return status().problem();
  }

  @Override
  public final List<String> yieldsTo() {
    return yieldsTo;
  }

  /** Lets the job rest between its further steps while an instance is busy with requests. */
  final void yieldTo(String instance) {
    yieldsTo = List.of(instance);
  }

  /** Lets the job go on without rests, because it no longer uses a database. */
  final void stopYielding() {
    yieldsTo = List.of();
  }

  /** Returns the job's throttle, at the rate of its request or else of the current settings. */
  final Throttle throttle() {
    String requested = job.get(BackupJob.Parameter.RATE);
    return throttle.limitTo(
        requested == null ? context.stores().settings().rate() : Long.parseLong(requested));
  }

  /** Continues after progress that the job's record does not show. */
  final Step unrecordedProgress() {
    unrecordedSteps++;
    return CONTINUE;
  }

  /**
   * Continues after work that each attempt repeats. It counts as progress only in the first attempt
   * since the job last got further.
   */
  final Step repeatedWork() {
    return status().attempts() <= 1 ? unrecordedProgress() : CONTINUE;
  }

  private Step stop() {
    close();
    if (!rollBack()) {
      return complete();
    }
    Problem reason = status().problem();
    return end(reason.code() == Problem.Code.CANCELED ? State.CANCELED : State.FAILED, reason);
  }

  /**
   * Throws to make the runner retry, if that may help and attempts remain. Otherwise a running job
   * becomes STOPPING, and a job whose cleanup has failed becomes FAILED.
   */
  private Step handleFailure(Throwable failure, boolean stopping) {
    if (isServerStopping.getAsBoolean()) {
      throw new TransientException("The server is stopping.", failure);
    }
    String cause = Throwables.message(failure);
    if (!(failure instanceof BackupException
        || failure instanceof StorageException
        || failure instanceof ServiceException)) {
      LOG.error("Job {} failed unexpectedly", job.id(), failure);
      cause = failure.toString();
    }
    Problem reason =
        Problem.ofFailure(
            failure instanceof BackupException backup ? FeatureErrors.toError(backup) : failure,
            cause);
    if (isRetryable(failure) && status().attempts() < MAX_ATTEMPTS) {
      if (!stopping) {
        save(status().withState(State.RUNNING, reason));
      }
      throw new TransientException(reason.operatorText(), failure);
    }
    if (stopping) {
      return end(State.FAILED, withFailedCleanup(status().problem(), reason));
    }
    save(status().withState(State.STOPPING, reason));
    return CONTINUE;
  }

  private static Problem withFailedCleanup(Problem first, Problem cleanup) {
    String remark = " Partial work may remain: ";
    return new Problem(
        Problem.Code.FAILURE,
        first.clientText() + remark + cleanup.clientText(),
        first.operatorText() + remark + cleanup.operatorText());
  }

  private static boolean isRetryable(Throwable failure) {
    return failure instanceof TransientException
        || failure instanceof OutcomeUnknownException
        || failure instanceof StaleRevisionException
        || (failure instanceof ServiceException service && service.type().status() >= 500)
        || (failure instanceof BackupException backup && backup.isRetryable());
  }

  /** Returns what the operator should know about the completed job, if anything. */
  Problem warning() {
    return Problem.NONE;
  }

  /** Ends a job whose work is done. An import that has skipped invalid items ends as FAILED. */
  final Step complete() {
    close();
    SourceCursor.Checkpoint last = status().checkpoint();
    return last.errors() == 0
        ? end(State.COMPLETED, warning())
        : end(
            State.FAILED,
            Problem.of(
                Problem.Code.INVALID_ITEMS,
                JobStatus.SKIPPED_ITEMS
                    + " Errors: "
                    + last.errors()
                    + ". The first: "
                    + last.firstError()));
  }

  /** Stores the final state. The next {@link #step} finds it and tells the runner. */
  private Step end(State state, Problem problem) {
    save(status().withState(state, problem));
    LOG.atLevel(state == State.FAILED ? org.slf4j.event.Level.WARN : org.slf4j.event.Level.INFO)
        .log(
            "The {} job {} for table '{}' is {}. {}",
            job.kind().label(),
            job.id(),
            job.table().name(),
            state,
            problem.operatorText());
    return CONTINUE;
  }

  /** Pauses the job and shows the reason in {@code job:list}. */
  final Step waitFor(String reason) {
    showWaiting(Problem.of(Problem.Code.WAITING, reason));
    return new Step.Blocked(position(), WAIT_INTERVAL);
  }

  private void showWaiting(Problem reason) {
    if (!status().problem().equals(reason)) {
      save(
          status()
              .withActivity(JobStatus.Activity.begin(JobStatus.Phase.WAITING, 0, context.now()))
              .withState(State.RUNNING, reason));
    }
  }

  /** Like {@link #waitFor}, but the job waits for other jobs, so it has not stalled. */
  final Step waitForTurn(String reason) {
    showWaiting(Problem.of(Problem.Code.WAITING_FOR_TURN, reason));
    return new Step.Queued(WAIT_INTERVAL);
  }

  /** Stores a status, which also confirms that this attempt still owns the job. */
  final void save(JobStatus status) {
    job = context.jobs().save(job, status);
    onSaved();
  }

  final BackupJob job() {
    return job;
  }

  final JobStatus status() {
    return job.status();
  }
}
