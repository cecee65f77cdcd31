package io.stillpoint.engine.migration;

import io.stillpoint.engine.backup.files.SourceCursor;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What an unfinished migration is doing. {@link Checkpoint} has the transitions. */
sealed interface MigrationState {
  /** Returns the name that operators see. */
  String label();

  /**
   * The first copy scans the source or loads an export. The stream's keys are only stored.
   *
   * @param comparesNext whether a comparison follows, at an operator's request or to close a gap
   */
  record Copying(ScanProgress scan, SourceCursor.Checkpoint export, boolean comparesNext)
      implements MigrationState {
    @Override
    public String label() {
      return "COPYING";
    }
  }

  /** The keys that changed during the first copy are read again. */
  record CatchingUp() implements MigrationState {
    @Override
    public String label() {
      return "CATCHING_UP";
    }
  }

  /** The copy is complete, and receives each change. */
  record Following() implements MigrationState {
    @Override
    public String label() {
      return "FOLLOWING";
    }
  }

  /**
   * The copy follows the stream, and is compared with the source.
   *
   * @param caughtUp false if the copy may lack changes that only this comparison will find
   */
  record Comparing(ComparisonProgress comparison, boolean caughtUp) implements MigrationState {
    @Override
    public String label() {
      return "COMPARING";
    }
  }

  /** An operator has asked to finish, and the migration waits for the stream to be quiet. */
  record Draining(FinishRequest request) implements MigrationState {
    @Override
    public String label() {
      return "FINISHING";
    }
  }

  /**
   * Changes were missed, and nothing happens until an operator resynchronizes the copy.
   *
   * @param unfinished the first copy, or null if it was complete
   */
  record Stopped(@Nullable Copying unfinished) implements MigrationState {
    @Override
    public String label() {
      return "STOPPED";
    }
  }

  /**
   * An operator's request to finish.
   *
   * @param quietSeconds how long the source must be without writes; at least 1
   */
  record FinishRequest(long quietSeconds, Instant expires) {}
}
