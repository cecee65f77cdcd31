package io.stillpoint.backup.handler;

import io.stillpoint.backup.copy.CopyJob;
import io.stillpoint.backup.job.BackupStep;
import io.stillpoint.backup.job.WriteCheckpoint;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.job.Work;
import io.stillpoint.server.hook.StepListener;
import java.util.List;
import java.util.Optional;

/**
 * Stores the progress of a backup or export in its job. Not thread-safe.
 *
 * @param onStarted called whenever every server can see that the job has begun, or why it has not
 */
record QueuedCopy(
    Attempt attempt, JobPace pace, StepListener<BackupStep> onStep, Runnable onStarted)
    implements CopyJob {
  @Override
  public Optional<WriteCheckpoint> position() {
    return WriteCheckpoint.decode(attempt.lastCheckpoint());
  }

  @Override
  public Work work() {
    return attempt.work();
  }

  long rate() {
    return pace.rate();
  }

  @Override
  public Throttle awaitAllowance() {
    return pace.awaitAllowance();
  }

  @Override
  public void yieldTo(List<String> instances) {
    attempt.yieldTo(instances);
  }

  @Override
  public void begin(WriteCheckpoint position, Work work) {
    attempt.report(work);
    attempt.saveRepeatable(position.encode(), 0);
    onStarted.run();
    onStep.accept(BackupStep.SNAPSHOT_OPENED);
  }

  @Override
  public void report(Work work) {
    attempt.report(work);
    attempt.checkpointRepeatable(attempt.lastCheckpoint(), work.done());
  }

  @Override
  public void keepAlive() {
    attempt.checkpointRepeatable(attempt.lastCheckpoint(), 0);
  }

  @Override
  public void checkpoint(WriteCheckpoint position, Work work) {
    attempt.report(work);
    attempt.save(position.encode());
    // Not earlier, because a small table has its instant by its first checkpoint.
    onStarted.run();
    onStep.accept(BackupStep.COPY_CHECKPOINTED);
    keepAlive();
  }

  /** See {@link JobPace#waitFor}. */
  void waitFor(String reason) {
    attempt.announce(Problem.of(Problem.Code.WAITING, reason));
    onStarted.run();
    JobPace.waitFor(attempt, reason);
  }

  /** See {@link JobPace#waitForTurn}. */
  void waitForTurn(String reason) {
    attempt.announce(Problem.of(Problem.Code.WAITING_FOR_TURN, reason));
    onStarted.run();
    JobPace.waitForTurn(attempt, reason);
  }
}
