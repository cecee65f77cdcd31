package io.stillpoint.engine.backend;

import java.util.Optional;

/** Tells the versions of a backend apart. Thread-safe. */
@FunctionalInterface
public interface BackendVersions {
  /** For an engine outside OSGi, whose backends cannot be replaced. */
  BackendVersions NONE = instance -> Optional.empty();

  /**
   * Returns a text that changes with the code of an instance; empty if it has no bundle. Blocks.
   */
  Optional<String> fingerprint(InstanceProperties instance);
}
