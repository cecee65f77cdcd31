package io.stillpoint.backup.handler;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.backup.context.ItemSources;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupStep;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.JobBudget.Category;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.feature.TableContents;
import io.stillpoint.engine.feature.TableEditor;
import io.stillpoint.engine.feature.TableLookup;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.job.JobBody;
import io.stillpoint.engine.job.JobResult;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.RestoreSummary;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TablePath;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.server.hook.StepListener;
import io.stillpoint.transfer.files.ItemSource;
import io.stillpoint.transfer.files.SourceCursor;
import io.stillpoint.transfer.load.ItemLoader;
import io.stillpoint.transfer.load.LoadCheckpoint;
import io.stillpoint.transfer.store.BackupException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs a restore or import. The request creates the table, an {@link ItemLoader} fills it, and this
 * job makes it ACTIVE. Until then the table stays CREATING, and so unreachable (BKP-4).
 *
 * @param ownTable finds the job's table, unless it is being deleted or another has taken its name
 */
public record LoadHandler(
    BackupJob.Load job,
    ItemSources sources,
    Supplier<Optional<LocatedTable>> ownTable,
    TableLookup lookup,
    TableEditor editor,
    TableContents contents,
    JobBudget budget,
    Metadata metadata,
    EngineClock clock,
    Duration checkpointInterval,
    StepListener<BackupStep> onStep)
    implements JobBody {
  /** How long the request may take to create the table after it has queued the job. */
  private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(30);

  private static final int MAX_CRASHES = 4;

  private static final Problem KEEPS_CRASHING =
      Problem.of(
          Problem.Code.FAILURE,
          ("The server that ran the job has stopped unexpectedly %d times in a row, and the job got"
                  + " no further. Its files may need more memory than a server has. Check them and"
                  + " the servers' logs before you start it again.")
              .formatted(MAX_CRASHES));

  private static final Problem DELETED =
      Problem.of(Problem.Code.WARNING, "The table was deleted after it had become ACTIVE.");

  /** Waits for the table and for a turn, unless an earlier attempt has activated the table. */
  @Override
  public JobResult run(Attempt attempt) {
    Countdown creation = clock.after(CREATION_TIMEOUT);
    try (JobBudget.Claim claim =
        budget.claim(Category.RESTORE, () -> job.kind().label() + " of " + job.table().name())) {
      while (true) {
        boolean creating = lookup.hasActiveIntent(job.table().id());
        Optional<LocatedTable> table = ownTable.get();
        // A client cannot delete the table of a running job before it is ACTIVE.
        if (table.isEmpty() && checkpointOf(attempt).phase() == LoadCheckpoint.Phase.ACTIVATING) {
          return complete(attempt, DELETED);
        } else if (table.isPresent() && isActivated(table.get())) {
          return complete(attempt, flush(table.get()));
        } else if (creating || (table.isEmpty() && !creation.hasPassed())) {
          JobPace.waitFor(attempt, "Waiting for the table to be created.");
        } else if (table.isEmpty()) {
          throw new BackupException(
              "Table '" + job.table().name() + "' does not exist. Send the request again.");
        } else if (claim.tryAcquire(table.get().instance())) {
          return attempt.beginRiskyWork() >= MAX_CRASHES
              ? new JobResult.Stop(KEEPS_CRASHING)
              : activate(attempt, fill(attempt, table.get()));
        } else {
          JobPace.waitForTurn(attempt, claim.waitReason());
        }
      }
    }
  }

  /** Loads the items, and returns the table at the revision of this attempt. */
  private LocatedTable fill(Attempt attempt, LocatedTable table) {
    onStep.accept(BackupStep.TABLE_CREATED);
    try (ItemSource source = sources.open(job)) {
      ItemLoader loader =
          new ItemLoader(
              job.id(), attempt, source, checkpointInterval, budget.helpers(), this::onLoaderStep);
      loader.resume();
      // That confirmed ownership after the table was read. Storing the same definition gives the
      // table a new revision, so the backend rejects the writes of earlier attempts.
      LocatedTable fenced = editor.alter(table, table.definition(), TableData.defaultDeadline());
      loader.load(contents.of(fenced));
      return fenced;
    }
  }

  private void onLoaderStep(ItemLoader.Step step) {
    onStep.accept(
        switch (step) {
          case VERIFIED -> BackupStep.VERIFIED;
          case BATCH_LOADED -> BackupStep.BATCH_LOADED;
          case CHECKPOINTED -> BackupStep.CHECKPOINTED;
        });
  }

  /** Makes the table and its indexes ACTIVE, with any settings that the job has saved for it. */
  private JobResult activate(Attempt attempt, LocatedTable loaded) {
    Problem warning = flush(loaded);
    attempt.save(checkpointOf(attempt).activating().encode());
    TableDefinition table = loaded.definition();
    if (!job.planned().equals(job.table())) {
      table = TablePath.finishAsPlanned(job.planned(), table, clock.instant());
    }
    editor.activate(loaded, table);
    onStep.accept(BackupStep.ACTIVATED);
    return complete(attempt, warning);
  }

  /**
   * Forces the loaded items to stable storage, and returns a warning if the backend cannot confirm
   * that. The warning is not stored, so an attempt that finds the table complete flushes again.
   */
  private Problem flush(LocatedTable table) {
    return contents
        .of(table)
        .flush()
        .note()
        .map(note -> Problem.of(Problem.Code.WARNING, note))
        .orElse(Problem.NONE);
  }

  /** Ends a job whose table is ACTIVE. An import that has skipped invalid items ends as FAILED. */
  private JobResult.Ended complete(Attempt attempt, Problem warning) {
    // After a disaster recovery, marks the lost table as recovered.
    job.table()
        .setting(RestoreSummary.ORIGIN)
        .ifPresent(lost ->
            metadata.add(MetadataCollection.RECOVERED_TABLES, lost.toString(), Bytes.EMPTY));
    SourceCursor.Checkpoint last = checkpointOf(attempt).position();
    if (last.errors() == 0) {
      return new JobResult.Ended(Stage.COMPLETED, warning);
    }
    String skipped =
        "Some of the items failed validation checks and were not imported. Errors: "
            + last.errors()
            + ". The first: "
            + last.firstError();
    return new JobResult.Ended(Stage.FAILED, Problem.of(Problem.Code.INVALID_ITEMS, skipped));
  }

  @Override
  public JobResult.Finished cleanUp(Attempt attempt, Problem reason) {
    if (lookup.hasActiveIntent(job.table().id())) {
      throw new TransientException("The table is still being created or deleted.");
    }
    Optional<LocatedTable> table = ownTable.get();
    if (table.isPresent() && isActivated(table.get())) {
      // An earlier attempt has activated the table, so the job completes after all.
      return complete(attempt, flush(table.get()));
    }
    table.ifPresent(editor::delete);
    return JobResult.Ended.stopped(reason);
  }

  private static boolean isActivated(LocatedTable table) {
    return table.definition().status() != TableStatus.CREATING;
  }

  private static LoadCheckpoint checkpointOf(Attempt attempt) {
    return LoadCheckpoint.decode(attempt.lastCheckpoint());
  }
}
