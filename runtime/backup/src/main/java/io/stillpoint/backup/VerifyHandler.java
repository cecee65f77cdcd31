package io.stillpoint.backup;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.BackupJob.Parameter;
import io.stillpoint.backup.JobStatus.Activity;
import io.stillpoint.backup.continuous.ArchiveCheck;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.files.SourceCursor.Checkpoint;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.verify.Check;
import io.stillpoint.backup.verify.ScanPosition;
import io.stillpoint.backup.verify.TableCheck;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.JobBudget.Category;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies a table and then, if requested, its archive. It resumes from the queue's checkpoint. */
final class VerifyHandler extends BackupJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(VerifyHandler.class);

  /** Keeps a small table from counting as one that has doubled. */
  private static final long MIN_GROWTH = 1_000;

  private final ContinuousBackups archives;
  private final JobBudget.Claim claim;
  private final Verifications results;
  private @Nullable Check check;
  private Verification result;

  /** Where another server could continue the current check, or null if it must start again. */
  private @Nullable ScanPosition position;

  /** Identifies the scan order in which the position is valid. A swap can change the order. */
  private long scanOrderSince;

  /** The number of the checks' steps that did not just wait. It only measures progress. */
  private long steps;

  /** The first known estimate of the number of items, or 0. */
  private long initialItems;

  /**
   * The fields of the handler that another server needs to continue the job.
   *
   * @param position null if the current check must start again
   */
  record ResumePoint(
      @Nullable ScanPosition position, long steps, long scanOrderSince, Verification result) {
    static final RecordCodec<ResumePoint> CODEC =
        RecordCodec.json(
            "verification checkpoint",
            fields ->
                new ResumePoint(
                    fields.optional("position", ScanPosition.FIELD, ResumePoint::position),
                    fields.required("steps", LONG, ResumePoint::steps),
                    fields.required("scanOrderSince", LONG, ResumePoint::scanOrderSince),
                    fields.required("result", objectOf(Verification.LAYOUT), ResumePoint::result)));
  }

  VerifyHandler(
      BackupContext context,
      BooleanSupplier isServerStopping,
      BackupJob job,
      ContinuousBackups archives,
      Bytes checkpoint) {
    super(context, isServerStopping, job);
    this.archives = archives;
    claim =
        context
            .host()
            .budget()
            .claim(Category.VERIFICATION, () -> "verification of " + job.table().name());
    results = new Verifications(context.host());
    result = Verification.start(job.table().id(), /* archive= */ false, context.now());
    if (!checkpoint.isEmpty()) {
      ResumePoint saved = ResumePoint.CODEC.decode(checkpoint);
      result = saved.result();
      position = saved.position();
      scanOrderSince = saved.scanOrderSince();
      steps = position == null ? 0 : saved.steps();
    }
  }

  @Override
  Bytes position() {
    return ResumePoint.CODEC.encode(new ResumePoint(position, steps, scanOrderSince, result));
  }

  @Override
  Step advance() {
    Duration delay = throttle().delay();
    if (!delay.isZero()) {
      return new Step.Throttled(delay);
    }
    LocatedTable table =
        context
            .locate(job().table())
            .orElseThrow(() -> new BackupException("The table was deleted."));
    if (!claim.tryAcquire(table.instance())) {
      return waitForTurn(claim.waitReason());
    }
    long total = context.host().estimateItems(table);
    initialItems = initialItems == 0 ? total : initialItems;
    boolean growing = total > initialItems;
    yieldTo(table.instance());
    Check.State state = run(open(table.definition(), total), context.host().data(table), growing);
    if (state == Check.State.WAITING) {
      claim.releaseSlot();
      return waitFor("Waiting for the recovery archive to catch up.");
    }
    saveProgress(total);
    return state == Check.State.DONE ? finish(table.definition()) : CONTINUE;
  }

  /** Returns the current check, which it resumes or restarts if necessary. */
  private Check open(TableDefinition table, long total) {
    boolean scanOrderChanged = table.lineage().scanOrderSince() != scanOrderSince;
    boolean nothingToResume = check == null && position == null;
    if (scanOrderChanged || nothingToResume) {
      scanOrderSince = table.lineage().scanOrderSince();
      restart(result.archive());
    }
    if (check == null) {
      check =
          result.archive()
              ? new ArchiveCheck(
                  context.host().changeLogs(), context.stores().store(), archives, total, result)
              : new TableCheck(
                  job().table(), job().get(Parameter.REPAIR) != null, result, position);
    }
    return check;
  }

  private void restart(boolean archive) {
    closeCheck();
    position = null;
    result = Verification.start(job().table().id(), archive, context.now());
  }

  /** Works for one step, or as far as the rate allows. */
  private Check.State run(Check check, TableData data, boolean growing) {
    Throttle throttle = throttle();
    Deadline until = Deadline.after(STEP_DURATION);
    Check.State state = Check.State.MORE;
    try {
      while (state == Check.State.MORE && !until.hasPassed()) {
        // Beyond twice its size, the scan follows clients who append. It must overtake them.
        boolean following = growing && check.entriesInSpace() > 2 * initialItems + MIN_GROWTH;
        int allowance = following ? Integer.MAX_VALUE : throttle.allowance(Integer.MAX_VALUE);
        if (allowance == 0) {
          break;
        }
        long before = check.entriesRead();
        try {
          state = check.step(data, allowance, until);
        } finally {
          throttle.spend(following ? 0 : check.entriesRead() - before);
        }
        steps += state == Check.State.WAITING ? 0 : 1;
      }
    } catch (StaleRevisionException e) {
      // The next step reads the new definition. A swap's write pause may need a moment to end.
      Wait.pause(JobBudget.RETRY_DELAY);
    }
    result = check.result();
    position = check.position();
    return state;
  }

  private void saveProgress(long total) {
    Activity last = status().activity();
    // A lower item count means that a check has started over, so its timing starts over too.
    boolean continues = last.phase() == JobStatus.Phase.VERIFYING && last.items() <= result.items();
    JobStatus next =
        status()
            .withActivity(
                new Activity(
                    JobStatus.Phase.VERIFYING,
                    continues ? last.started() : context.now(),
                    result.items(),
                    0,
                    total));
    // No attempt resumes from the checkpoint in the job's status. Its offset holds the most steps
    // that any attempt has reached, and raising it resets the count of attempts.
    if (steps > next.checkpoint().offset()) {
      next = next.withCheckpoint(new Checkpoint(0, steps, 0, 0), /* source= */ "");
    }
    save(next);
  }

  /** Stores a finished check's result. Then checks the archive, if that is still to be done. */
  private Step finish(TableDefinition table) {
    publish();
    if (!ChangeLogSettings.of(table).hasRecovery()) {
      // Point-in-time recovery is off, so an earlier result for the archive is obsolete.
      results.delete(table.id(), /* archive= */ true);
    }
    if (result.archive() || job().get(Parameter.ARCHIVE) == null) {
      return complete();
    }
    restart(/* archive= */ true);
    return CONTINUE;
  }

  private void publish() {
    results.put(result);
    if (result.repaired() > 0) {
      // A repaired entry of the expiry index may be due.
      context.host().watcher().wake(result.table());
    }
    if (result.mismatches() > 0) {
      LOG.warn(
          "Job {} found {} mismatches in table '{}' and repaired {}; see table:verifications",
          job().id(),
          result.mismatches(),
          job().table().name(),
          result.repaired());
    }
  }

  @Override
  Problem warning() {
    // The table's own result was stored before the check of its archive began.
    Stream<Verification> earlier =
        result.archive()
            ? results.find(result.table(), /* archive= */ false).stream()
            : Stream.empty();
    long unrepaired =
        Stream.concat(earlier, Stream.of(result)).mapToLong(Verification::unrepaired).sum();
    return unrepaired == 0
        ? Problem.NONE
        : Problem.of(
            Problem.Code.MISMATCHES,
            "Mismatches found: " + unrepaired + "; see table:verifications.");
  }

  /** Keeps the mismatches of an unfinished check. Without any, it has proved nothing. */
  @Override
  boolean rollBack() {
    if (result.unrepaired() > 0) {
      publish();
    }
    return true;
  }

  private void closeCheck() {
    if (check != null) {
      check.close();
      check = null;
    }
  }

  @Override
  public void close() {
    claim.close();
    closeCheck();
  }
}
