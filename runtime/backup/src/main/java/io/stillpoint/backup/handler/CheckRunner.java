package io.stillpoint.backup.handler;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.verify.Check;
import io.stillpoint.backup.verify.Pace;
import io.stillpoint.backup.verify.ScanPosition;
import io.stillpoint.backup.verify.Verification;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Throttle;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.feature.TableContents;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.job.Work;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Check}s of one attempt at a verification, in slices of about a second. Between
 * two slices it stores a checkpoint, waits for the rate and a slot, and looks at the table again.
 * After a rollback or a change of the scan order, it starts the check again. Not thread-safe.
 */
final class CheckRunner {
  private static final Duration SLICE = Duration.ofSeconds(1);

  /** Keeps a small table from counting as one that has doubled. */
  private static final long MIN_GROWTH = 1_000;

  private final Attempt attempt;
  private final JobPace pace;
  private final JobBudget.Claim slot;
  private final Supplier<LocatedTable> locator;
  private final TableContents contents;
  private final KnownTimelines timelines;
  private final InstantSource clock;

  /** The first known estimate of the number of items, or 0. */
  private long initialItems;

  /** The number of turns that did not just wait, since the position last changed. */
  private long turns;

  /** Creates the check that continues from a checkpoint. */
  interface Checks {
    Check open(VerifyCheckpoint from, long estimatedItems);
  }

  /** The stored end of a check, and the table's definition at that time. */
  record Finished(VerifyCheckpoint checkpoint, TableDefinition table) {}

  /** The table as it is found for one slice, and the limits of that slice. */
  private record Slice(
      TableData data,
      @Nullable String timeline,
      long estimatedItems,
      Throttle throttle,
      Deadline until) {
    TableDefinition table() {
      return data.copy().definition();
    }

    long scanOrderSince() {
      return table().lineage().scanOrderSince();
    }
  }

  /** Ends a check whose work so far is of no use. */
  private static final class OutdatedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  CheckRunner(
      Attempt attempt,
      JobPace pace,
      JobBudget.Claim slot,
      Supplier<LocatedTable> locator,
      TableContents contents,
      KnownTimelines timelines,
      InstantSource clock) {
    this.attempt = attempt;
    this.pace = pace;
    this.slot = slot;
    this.locator = locator;
    this.contents = contents;
    this.timelines = timelines;
    this.clock = clock;
  }

  /** Runs a check to its end. After a rollback, that is the table's check, whichever was begun. */
  Finished finish(VerifyCheckpoint from, Checks checks) {
    turns = 0;
    VerifyCheckpoint last = from;
    while (true) {
      Slice slice = nextSlice();
      boolean resumes = last.position() != null && isValid(last, slice);
      VerifyCheckpoint start = resumes ? last : restart(last, slice);
      Run run = new Run(checks.open(start, slice.estimatedItems()), start, slice);
      try {
        return run.toEnd();
      } catch (OutdatedException _) {
        last = run.reached;
      }
    }
  }

  private Slice nextSlice() {
    Throttle throttle = pace.awaitAllowance();
    LocatedTable table = locator.get();
    while (!slot.tryAcquire(table.instance())) {
      JobPace.waitForTurn(attempt, slot.waitReason());
      table = locator.get();
    }
    long estimate = contents.estimateItems(table);
    initialItems = initialItems == 0 ? estimate : initialItems;
    attempt.yieldTo(List.of(table.instance()));
    String timeline = timelines.current(table.instance());
    return new Slice(contents.of(table), timeline, estimate, throttle, Deadline.after(SLICE));
  }

  private boolean isValid(VerifyCheckpoint checkpoint, Slice slice) {
    return !isRolledBack(checkpoint) && checkpoint.scanOrderSince() == slice.scanOrderSince();
  }

  private boolean isRolledBack(VerifyCheckpoint checkpoint) {
    return checkpoint.timeline() != null && timelines.isSuperseded(checkpoint.timeline());
  }

  private VerifyCheckpoint restart(VerifyCheckpoint last, Slice slice) {
    // What a check has seen or repaired says nothing about a database that was rolled back since.
    boolean archive = last.result().archive() && !isRolledBack(last);
    Verification empty = Verification.start(slice.table().id(), archive, clock.instant());
    return new VerifyCheckpoint(null, slice.scanOrderSince(), empty, slice.timeline());
  }

  /** One check, from its start or a checkpoint until it ends or is outdated. */
  private final class Run implements Pace {
    private final Check check;

    /** Where the check stood when the last slice ended. */
    private VerifyCheckpoint reached;

    private Slice slice;

    Run(Check check, VerifyCheckpoint start, Slice first) {
      this.check = check;
      reached = start;
      slice = first;
    }

    Finished toEnd() {
      check.run(this);
      // A former owner must not store its result.
      if (endSlice()) {
        attempt.save(reached.encode());
      } else {
        attempt.saveRepeatable(reached.encode(), turns);
      }
      return new Finished(reached, slice.table());
    }

    @Override
    public void repeat(Predicate<Turn> work) {
      boolean more = true;
      while (more) {
        more = takeTurn(work::test);
        turns++;
      }
    }

    @Override
    public <T> T await(Function<Turn, Optional<T>> poll) {
      Optional<T> result = takeTurn(poll);
      while (result.isEmpty()) {
        endSlice();
        slot.releaseSlot();
        JobPace.waitFor(attempt, "Waiting for the recovery archive to catch up.");
        beginSlice();
        result = takeTurn(poll);
      }
      turns++;
      return result.get();
    }

    private <T> T takeTurn(Function<Turn, T> work) {
      while (true) {
        Throttle throttle = slice.throttle();
        boolean following = isFollowingClients();
        int limit = following ? Integer.MAX_VALUE : throttle.allowance(Integer.MAX_VALUE);
        if (limit > 0 && !slice.until().hasPassed()) {
          check.requireApplicable(slice.table());
          long before = check.entriesRead();
          try {
            return work.apply(new Turn(slice.data(), limit, slice.until()));
          } catch (StaleRevisionException _) {
            // The next slice has the new definition. A swap's write pause may need a moment to end.
            Wait.pause(JobBudget.RETRY_DELAY);
          } finally {
            throttle.spend(following ? 0 : check.entriesRead() - before);
          }
        }
        if (endSlice()) {
          attempt.checkpoint(reached.encode());
        } else {
          attempt.checkpointRepeatable(reached.encode(), turns);
        }
        beginSlice();
      }
    }

    /** Beyond twice its size, the scan follows clients who append. It must overtake them. */
    private boolean isFollowingClients() {
      return slice.estimatedItems() > initialItems
          && check.entriesInSpace() > 2 * initialItems + MIN_GROWTH;
    }

    /** Ends a slice. Returns false if another attempt would have to repeat its work. */
    private boolean endSlice() {
      ScanPosition position = check.position();
      boolean advanced = position != null && !position.equals(reached.position());
      turns = advanced ? 0 : turns;
      reached =
          new VerifyCheckpoint(position, slice.scanOrderSince(), check.result(), slice.timeline());
      attempt.report(new Work(check.result().items(), slice.estimatedItems()));
      return advanced;
    }

    private void beginSlice() {
      slice = nextSlice();
      if (!isValid(reached, slice)) {
        throw new OutdatedException();
      }
    }
  }
}
