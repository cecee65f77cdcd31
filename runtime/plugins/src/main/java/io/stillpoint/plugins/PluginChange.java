package io.stillpoint.plugins;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The result of installing, updating or uninstalling a backend bundle.
 *
 * @param bundle the symbolic name
 * @param backend the backend name
 * @param before the previous version; empty after an install
 * @param after the current version; empty after an uninstall
 * @param serving the bundle's instances that are serving now
 * @param callsInFlight calls in flight when requests were suspended
 * @param callsAborted calls still in flight when the drain timed out and the bundle was stopped
 * @param callsParked requests that arrived during the suspension and waited
 * @param pause the duration of the suspension; zero if there was none
 * @param note further information for the operator; may be empty
 */
public record PluginChange(
    String bundle,
    String backend,
    String before,
    String after,
    List<String> serving,
    int callsInFlight,
    int callsAborted,
    int callsParked,
    Duration pause,
    String note) {
  public PluginChange {
    Objects.requireNonNull(bundle, "bundle");
    Objects.requireNonNull(backend, "backend");
    Objects.requireNonNull(before, "before");
    Objects.requireNonNull(after, "after");
    serving = List.copyOf(serving);
    Objects.requireNonNull(pause, "pause");
    Objects.requireNonNull(note, "note");
  }

  /** Returns a copy with a sentence appended to the note. */
  public PluginChange withNote(String addition) {
    return new PluginChange(
        bundle,
        backend,
        before,
        after,
        serving,
        callsInFlight,
        callsAborted,
        callsParked,
        pause,
        (note + " " + addition).strip());
  }
}
