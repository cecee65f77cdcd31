package io.stillpoint.engine.time;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the timer of a running request by its deadline. A request changes threads, so a
 * thread-local would not do, and its deadline is the one value that already reaches each of its
 * steps. Thread-safe.
 */
public final class RequestTimers {
  private final Map<Deadline, RequestTimer> running = new ConcurrentHashMap<>();

  /** Returns a deadline that no other timed request has. The caller must {@link #remove} it. */
  public Deadline register(RequestTimer timer, Duration timeout) {
    Deadline deadline = Deadline.after(timeout);
    while (timer != RequestTimer.OFF && running.putIfAbsent(deadline, timer) != null) {
      deadline = new Deadline(deadline.nanoTime() + 1);
    }
    return deadline;
  }

  /** Returns {@link RequestTimer#OFF} unless the deadline is that of a timed request. */
  public RequestTimer of(Deadline deadline) {
    return running.getOrDefault(deadline, RequestTimer.OFF);
  }

  public void remove(Deadline deadline) {
    running.remove(deadline);
  }
}
