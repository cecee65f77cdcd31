package io.stillpoint.plugins.jar;

import java.util.Optional;

/**
 * An update that has not passed its probation. It is stored, so that a restart neither ends the
 * probation nor forgets its failure.
 *
 * @param version the bundle's new version
 * @param reversible false if the update has raised the schema, or has replaced a failed version
 * @param failure why the version has failed; empty while it is being watched
 */
public record ProbationState(String version, boolean reversible, Optional<String> failure) {
  public static ProbationState begun(String version, boolean reversible) {
    return new ProbationState(version, reversible, Optional.empty());
  }

  public ProbationState restarted() {
    return begun(version, reversible);
  }

  public ProbationState failed(String reason) {
    return new ProbationState(version, reversible, Optional.of(reason));
  }
}
