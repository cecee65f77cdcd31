package io.stillpoint.engine.backend;

import java.util.Optional;

/**
 * Whether an instance's database is the expected one. Unlike a rejection, a verdict is reviewed
 * every few seconds.
 *
 * @param reason for the operator, and may name hosts or paths; can be empty unless refused
 */
public record Verdict(Kind kind, Optional<String> reason) {
  public static final Verdict ADMITTED = new Verdict(Kind.ADMITTED, Optional.empty());

  /** The verdict on a service that has just been registered. */
  static final Verdict UNVERIFIED = new Verdict(Kind.UNVERIFIED, Optional.empty());

  /** The possible verdicts. Only an admitted instance serves. */
  public enum Kind {
    ADMITTED,
    /** The server has not decided yet. */
    UNVERIFIED,
    /** The server has found an obstacle, and will decide again by itself. */
    PENDING,
    /** An operator must correct the settings, or choose this database. */
    REFUSED
  }

  public static Verdict pending(String reason) {
    return new Verdict(Kind.PENDING, Optional.of(reason));
  }

  public static Verdict refused(String reason) {
    return new Verdict(Kind.REFUSED, Optional.of(reason));
  }
}
