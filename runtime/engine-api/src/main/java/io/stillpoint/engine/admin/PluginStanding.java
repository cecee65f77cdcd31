package io.stillpoint.engine.admin;

import java.time.Duration;
import java.util.Optional;

/** How a version of a plugin has fared on this server. Reasons are sentences for the operator. */
public sealed interface PluginStanding {
  /**
   * This server cannot vouch for the version: a pin or a file overrides it, its bundle is stopped,
   * or the bundle has no instance here.
   */
  record NotRun(String reason) implements PluginStanding {}

  /**
   * The version runs, and is being watched.
   *
   * @param served how long it is known to have worked. This stands still while an instance does not
   *     serve or the evidence is unclear, and a restart sets it to zero.
   * @param evidence what was last observed, with figures
   * @param slowdown present, with figures, while the version is several times slower than the old
   *     one
   */
  record OnProbation(Duration served, String evidence, Optional<String> slowdown)
      implements PluginStanding {
    public OnProbation(Duration served, String evidence) {
      this(served, evidence, Optional.empty());
    }
  }

  /** Nothing is left to watch: the version has passed its probation, or the change needed none. */
  record Settled() implements PluginStanding {}

  /**
   * The version has failed its probation.
   *
   * @param reversible false if the version has raised the schema or replaced a failed one, and so
   *     keeps running. Otherwise this server returns to the previous version by itself.
   */
  record Failed(String reason, boolean reversible) implements PluginStanding {}

  /** The running bundle cannot be stopped, so the version applies at the next start. */
  record AwaitingRestart(String reason) implements PluginStanding {}
}
