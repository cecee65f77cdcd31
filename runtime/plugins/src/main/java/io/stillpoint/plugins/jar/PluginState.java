package io.stillpoint.plugins.jar;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a server remembers of one plugin.
 *
 * @param bundle the symbolic name
 * @param declared the deployment's version, as this server last applied it
 * @param pinned the version that overrides every owner on this server
 * @param previous the version that the last update has replaced
 * @param failedUpdate a declared jar that this server has rolled back, or has left for a pin after
 *     its failure, until the others follow
 * @param probation of the running version
 */
public record PluginState(
    String bundle,
    Source declared,
    Optional<Source> pinned,
    Optional<Source> previous,
    Optional<FailedUpdate> failedUpdate,
    Optional<ProbationState> probation) {
  /** The digest of a jar that failed soon after its update, and how it failed. */
  public record FailedUpdate(String sha256, String reason) {}

  /** Returns the state of a plugin that nothing has changed. */
  public static PluginState initial(String bundle) {
    return new PluginState(
        bundle,
        Source.SHIPPED,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public PluginState withDeclared(Source source) {
    return new PluginState(bundle, source, pinned, previous, Optional.empty(), probation);
  }

  /** The pin's version will end the probation, so a failure that nothing has undone is kept. */
  public PluginState withPin(Source source) {
    Optional<FailedUpdate> failed = failedUpdate;
    if (failed.isEmpty()
        && pinned.isEmpty()
        && declared instanceof Source.Stored jar
        && !source.equals(jar)) {
      failed =
          probation
              .filter(update -> !update.reversible())
              .flatMap(ProbationState::failure)
              .map(reason -> new FailedUpdate(jar.sha256(), reason));
    }
    return new PluginState(bundle, declared, Optional.of(source), previous, failed, probation);
  }

  /** Returns whether only the pin keeps this server from a declared jar that has failed here. */
  public boolean isPinnedOverFailure() {
    return pinned.isPresent()
        && failedUpdate
            .filter(failed -> declared.equals(new Source.Stored(failed.sha256())))
            .isPresent();
  }

  public PluginState withoutPin() {
    return new PluginState(bundle, declared, Optional.empty(), previous, failedUpdate, probation);
  }

  public PluginState withPrevious(Optional<Source> source) {
    return new PluginState(bundle, declared, pinned, source, failedUpdate, probation);
  }

  public PluginState withFailedUpdate(FailedUpdate failed) {
    return new PluginState(bundle, declared, pinned, previous, Optional.of(failed), probation);
  }

  public PluginState withProbation(Optional<ProbationState> next) {
    return new PluginState(bundle, declared, pinned, previous, failedUpdate, next);
  }

  Stream<Source> sources() {
    return Stream.of(Optional.of(declared), pinned, previous).flatMap(Optional::stream);
  }
}
