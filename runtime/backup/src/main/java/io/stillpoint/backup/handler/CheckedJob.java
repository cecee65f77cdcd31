package io.stillpoint.backup.handler;

import io.stillpoint.backup.context.StorePreconditions;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.SignedParts;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.deployment.signed.DeletionSigner;
import io.stillpoint.engine.deployment.signed.OutsideEvidence;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.job.JobBody;
import io.stillpoint.engine.job.JobDeclinedException;
import io.stillpoint.engine.job.JobReport.Outcome;
import io.stillpoint.engine.job.JobResult;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the handler of a {@link BackupJob} once it is sure that the job is still wanted and was not
 * forged. Deletes the job's signature at the end.
 */
public record CheckedJob(
    BackupJob job,
    JobBody handler,
    KnownTimelines timelines,
    StorePreconditions preconditions,
    RecordSigner signer,
    DeletionSigner deletions)
    implements JobBody {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedJob.class);
  private static final Problem ROLLED_BACK =
      Problem.of(
          Problem.Code.FAILURE,
          "The metadata store was rolled back while the job ran. Start it again.");

  @Override
  public JobResult run(Attempt attempt) {
    attempt.confirm();
    while (job instanceof BackupJob.Load && preconditions.suspectsRollbackSince(job.requested())) {
      JobPace.waitFor(attempt, OutsideEvidence.WAIT_REASON);
    }
    if (mayBeRevived()) {
      return new JobResult.Stop(ROLLED_BACK);
    }
    // Write access to the metadata store must not be enough to read the server's own files. A later
    // retry or another server may find the signature valid.
    Optional<String> unsigned = SignedParts.ofSource(job).flatMap(signer::findProblem);
    if (unsigned.isPresent()) {
      throw new JobDeclinedException(unsigned.get());
    }
    return handler.run(attempt);
  }

  /**
   * Returns whether the job must stop because a rollback may have lost its cancellation. Its
   * cleanup keeps a backup or table that is complete.
   */
  private boolean mayBeRevived() {
    return switch (job) {
      case BackupJob.Write _, BackupJob.Load _ ->
          timelines.wasHomeRolledBackSince(job.header().timeline());
      // Repeating these does no harm.
      case BackupJob.Delete _, BackupJob.Verify _ -> false;
    };
  }

  @Override
  public JobResult.Finished cleanUp(Attempt attempt, Problem reason) {
    return handler.cleanUp(attempt, reason);
  }

  @Override
  public void onEnded(Outcome outcome) {
    handler.onEnded(outcome);
    switch (job) {
      case BackupJob.Delete delete -> deletions.discard(SignedParts.ofDeletion(delete));
      case BackupJob.Export export -> deletions.discard(SignedParts.ofExport(export));
      case BackupJob.StagedExport staged -> deletions.discard(SignedParts.ofExport(staged));
      case BackupJob.Load load ->
          SignedParts.ofSource(load).ifPresent(record -> signer.revoke(record.key()));
      case BackupJob.Backup _, BackupJob.Verify _ -> {}
    }
    LOG.atLevel(outcome.stage() == Stage.FAILED ? Level.WARN : Level.INFO)
        .log(
            "The {} job {} for table '{}' is {}. {}",
            job.kind().label(),
            job.id(),
            job.table().name(),
            outcome.stage(),
            outcome.problem().operatorText());
  }
}
