package io.stillpoint.engine.job;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Remembers the instances that have just failed, so that a listing waits for a hung instance once,
 * rather than once for each of its tables. Only for reads that report to an operator. Thread-safe.
 */
public final class UnavailableInstances {
  private static final Duration RETENTION = Duration.ofSeconds(3);

  private final EngineClock clock;

  /** The message of each instance's failure. */
  private final Map<String, String> reasons = new HashMap<>();

  /**
   * Counts from the latest failure of any instance. Otherwise, one hung instance would be forgotten
   * while the listing waits for another.
   */
  private Countdown expiry;

  public UnavailableInstances(EngineClock clock) {
    this.clock = clock;
    expiry = clock.after(Duration.ZERO);
  }

  /**
   * Runs a read of an instance, and passes on its failure. A failure that concerns only one table
   * is not remembered.
   *
   * @throws TransientException without running the read, if the instance has just failed
   */
  public <T> T call(String instance, Supplier<T> read) {
    requireAvailable(instance);
    try {
      return read.get();
    } catch (NeedsRecoveryException e) {
      throw e;
    } catch (TransientException | ServiceException e) {
      remember(instance, Throwables.message(e));
      throw e;
    }
  }

  /** Lets the next read try an instance again, for example because it has restarted. */
  public synchronized void forget(String instance) {
    reasons.remove(instance);
  }

  private synchronized void requireAvailable(String instance) {
    if (expiry.hasPassed()) {
      reasons.clear();
    }
    String reason = reasons.get(instance);
    if (reason != null) {
      throw new TransientException(reason);
    }
  }

  private synchronized void remember(String instance, String reason) {
    reasons.put(instance, reason);
    expiry = clock.after(RETENTION);
  }
}
