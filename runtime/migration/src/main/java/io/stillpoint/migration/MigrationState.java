package io.stillpoint.migration;

import io.stillpoint.migration.admin.Migrations;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What an unfinished migration is doing. {@link Checkpoint} has the transitions. */
sealed interface MigrationState {
  /** Returns the state that operators see. */
  Migrations.State shown();

  /**
   * The first copy scans the source or loads an export. The stream's keys are only stored.
   *
   * @param comparesNext whether a comparison follows, at an operator's request or to close a gap
   */
  record Copying(PassProgress progress, boolean comparesNext) implements MigrationState {
    @Override
    public Migrations.State shown() {
      return Migrations.State.COPYING;
    }
  }

  /** The keys that changed during the first copy are read again. */
  record CatchingUp() implements MigrationState {
    @Override
    public Migrations.State shown() {
      return Migrations.State.CATCHING_UP;
    }
  }

  /** The copy is complete, and receives each change. */
  record Following() implements MigrationState {
    @Override
    public Migrations.State shown() {
      return Migrations.State.FOLLOWING;
    }
  }

  /**
   * The copy follows the stream, and is compared with the source.
   *
   * @param caughtUp false if the copy may lack changes that only this comparison will find
   */
  record Comparing(ComparisonProgress comparison, boolean caughtUp) implements MigrationState {
    @Override
    public Migrations.State shown() {
      return Migrations.State.COMPARING;
    }
  }

  /** An operator has asked to finish. If that is refused, the migration follows again. */
  sealed interface Finishing extends MigrationState {
    FinishRequest request();

    @Override
    default Migrations.State shown() {
      return Migrations.State.FINISHING;
    }
  }

  /**
   * The migration waits for the stream to be quiet.
   *
   * @param trustsStream whether the copy then becomes writable without a final comparison
   */
  record Draining(FinishRequest request, boolean trustsStream) implements Finishing {}

  /**
   * The final comparison runs, because a quiet stream does not prove that it has delivered
   * everything.
   *
   * @param repairedBefore the repairs of the final comparison that this one repeats, or 0
   */
  record FinalComparison(FinishRequest request, ComparisonProgress comparison, long repairedBefore)
      implements Finishing {}

  /** The final comparison has found no difference, and the stream gets a last look. */
  record Compared(FinishRequest request) implements Finishing {}

  /**
   * Changes were missed, and nothing happens until an operator resynchronizes the copy.
   *
   * @param unfinished the first copy, or null if it was complete
   */
  record Stopped(@Nullable Copying unfinished) implements MigrationState {
    @Override
    public Migrations.State shown() {
      return Migrations.State.STOPPED;
    }
  }

  /**
   * An operator's request to finish. It expires if it makes no progress, so that it cannot take
   * effect when nobody expects it any more.
   *
   * @param quietSeconds how long the source must be without writes; at least 1
   */
  record FinishRequest(long quietSeconds, Instant expires) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    static FinishRequest of(long quietSeconds, Instant now) {
      return new FinishRequest(quietSeconds, now.plus(TIMEOUT).plusSeconds(quietSeconds));
    }

    FinishRequest renew(Instant now) {
      return of(quietSeconds, now);
    }

    /** Returns whether the clock that made the request was ahead by more than its timeout. */
    boolean isFromFuture(Instant now) {
      return expires.isAfter(renew(now).expires().plus(TIMEOUT));
    }
  }
}
