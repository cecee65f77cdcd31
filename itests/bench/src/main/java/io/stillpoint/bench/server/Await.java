package io.stillpoint.bench.server;

import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Waits for a server's background work. Unlike {@code Wait}, it takes conditions that can throw.
 */
public final class Await {
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private Await() {}

  /** Checks a condition twice a second, and fails if it does not hold within 15 minutes. */
  public static void until(String description, Callable<Boolean> condition) throws Exception {
    Deadline deadline = Deadline.after(TIMEOUT);
    while (!condition.call()) {
      if (deadline.hasPassed()) {
        throw new IOException("Timed out waiting until " + description);
      }
      TimeUnit.MILLISECONDS.sleep(500);
    }
  }
}
