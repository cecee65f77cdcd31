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
 * @param after the current version, or the deferred one; empty after an uninstall
 * @param serving the bundle's instances that are serving now
 * @param notServing the instances that did not serve in time after an install or update; the note
 *     says why
 * @param callsInFlight calls in flight when requests were suspended
 * @param callsAborted calls still in flight when the drain timed out and the bundle was stopped
 * @param callsParked requests that arrived during the suspension and waited
 * @param pause the duration of the suspension; zero if there was none
 * @param note further information for the operator; may be empty
 */
public record PluginChange(
    Kind kind,
    String bundle,
    String backend,
    String before,
    String after,
    List<String> serving,
    List<String> notServing,
    int callsInFlight,
    int callsAborted,
    int callsParked,
    Duration pause,
    String note) {
  /** What has happened to the bundle. */
  public enum Kind {
    UNCHANGED,
    INSTALLED,
    UPDATED,
    UNINSTALLED,
    /** The bundle is stuck, so the change is only saved for the server's next start. */
    DEFERRED
  }

  public PluginChange {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(bundle, "bundle");
    Objects.requireNonNull(backend, "backend");
    Objects.requireNonNull(before, "before");
    Objects.requireNonNull(after, "after");
    serving = List.copyOf(serving);
    notServing = List.copyOf(notServing);
    Objects.requireNonNull(pause, "pause");
    Objects.requireNonNull(note, "note");
  }

  /** Describes a change that has suspended no request. */
  public static PluginChange withoutPause(
      Kind kind, String bundle, String backend, String before, String after) {
    return new PluginChange(
        kind, bundle, backend, before, after, List.of(), List.of(), 0, 0, 0, Duration.ZERO, "");
  }

  /** Returns a sentence that names the action, the bundle and its versions. */
  public String headline() {
    return switch (kind) {
      case UNCHANGED ->
          after.isEmpty()
              ? bundle + " is not installed."
              : "%s remains at %s.".formatted(bundle, after);
      case INSTALLED -> "Installed %s %s.".formatted(bundle, after);
      case UPDATED -> "Updated %s from %s to %s.".formatted(bundle, before, after);
      case UNINSTALLED -> "Uninstalled %s %s.".formatted(bundle, before);
      case DEFERRED ->
          after.isEmpty()
              ? "This server's next start removes %s.".formatted(bundle)
              : "This server's next start loads %s %s.".formatted(bundle, after);
    };
  }

  /** Returns a copy with a sentence appended to the note. */
  public PluginChange withNote(String addition) {
    return new PluginChange(
        kind,
        bundle,
        backend,
        before,
        after,
        serving,
        notServing,
        callsInFlight,
        callsAborted,
        callsParked,
        pause,
        (note + " " + addition).strip());
  }

  /** Returns a copy with the given instance names. */
  public PluginChange withInstances(List<String> nowServing, List<String> nowNotServing) {
    return new PluginChange(
        kind,
        bundle,
        backend,
        before,
        after,
        nowServing,
        nowNotServing,
        callsInFlight,
        callsAborted,
        callsParked,
        pause,
        note);
  }
}
