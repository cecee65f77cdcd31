package io.stillpoint.postgres;

import java.time.Duration;

/**
 * Provides the timeout for expected events. Mutation runs shorten it, because they expect failures.
 */
public final class TestTimeouts {
  private TestTimeouts() {}

  /** Returns 20 seconds unless the system property overrides it. */
  public static Duration standard() {
    return Duration.ofSeconds(Integer.getInteger("stillpoint.tck.timeoutSeconds", 20));
  }
}
