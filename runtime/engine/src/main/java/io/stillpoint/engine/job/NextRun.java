package io.stillpoint.engine.job;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * When a {@link TablePoller.Task} wants to run again.
 *
 * @param whileWritten the pause while the table is being written to
 * @param whileIdle the time until work becomes due without a write; null if work is left now
 */
public record NextRun(Duration whileWritten, @Nullable Duration whileIdle) {
  /** Stands for a due time that never comes. */
  public static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

  /** Work is left, whether or not anybody writes. */
  public static NextRun after(Duration pause) {
    return new NextRun(pause, null);
  }

  /**
   * The run has dealt with every write that preceded it. Only a write or a due time brings work.
   */
  public static NextRun caughtUp(Duration whileWritten, Duration due) {
    return new NextRun(whileWritten, due);
  }
}
