package io.stillpoint.engine.admin;

import java.util.Optional;

/** What the compatibility check has shown about a backend instance. */
public sealed interface CompatibilityResult {
  static CompatibilityResult passed() {
    return new Passed();
  }

  /** Every test has run and passed. */
  record Passed() implements CompatibilityResult {}

  /** No test has failed, but one could not run, as on a full database. This proves nothing. */
  record Incomplete(String reason) implements CompatibilityResult {}

  /** The backend has broken the storage contract, or cannot read an earlier version's data. */
  record Failed(String reason) implements CompatibilityResult {}

  /** Returns the worse of two results, or this one if they are of the same kind. */
  default CompatibilityResult and(CompatibilityResult other) {
    boolean otherIsWorse =
        this instanceof Passed || (this instanceof Incomplete && other instanceof Failed);
    return otherIsWorse ? other : this;
  }

  /** Returns a sentence for the operator, unless the check has passed. */
  default Optional<String> problem(String instance) {
    if (this instanceof Failed failed) {
      return Optional.of("'" + instance + "' failed its compatibility check: " + failed.reason());
    }
    return this instanceof Incomplete incomplete
        ? Optional.of(
            "'" + instance + "' could not complete its compatibility check: " + incomplete.reason())
        : Optional.empty();
  }
}
