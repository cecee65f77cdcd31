package io.stillpoint.plugins;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A running or finished change of a bundle, whether a command or {@code deploy/} caused it.
 *
 * @param title the action and its jar or backend, for display
 * @param steps the steps that have begun, in order
 * @param message the result for the operator; may be empty
 * @param pause how long requests were suspended, including any rollback; zero if they were not
 * @param callsParked requests that waited for the pause to end
 * @param callsAborted calls that were still in flight when the bundle was stopped
 */
public record PluginActivity(
    String title,
    Instant startedAt,
    List<Step> steps,
    Outcome outcome,
    String message,
    Duration pause,
    int callsParked,
    int callsAborted) {
  /** A part of a change; see docs/operating/plugins.md. */
  public enum Step {
    VERIFY,
    STAGE,
    PROBE,
    DRAIN,
    STOP,
    START,
    WAIT,
    ROLL_BACK,
    RESUME,
    COMMIT
  }

  /** The state of a change. */
  public enum Outcome {
    RUNNING,
    COMPLETED,
    /** The change is in effect, but an instance does not serve. */
    DEGRADED,
    /** The change was refused before it touched the bundle. */
    REJECTED,
    /** The change failed, and the previous state was restored. */
    ROLLED_BACK,
    FAILED
  }
}
