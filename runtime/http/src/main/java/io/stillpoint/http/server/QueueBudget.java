package io.stillpoint.http.server;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the in-flight requests and buffered bytes of all connections. Thread-safe.
 *
 * <p>A request body that would exceed the byte limit is rejected. A response is always counted,
 * because its work is already done, so responses can push the total over the limit. Responses
 * charged to the engine's memory budget are excluded from the total.
 */
final class QueueBudget {
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();

  /** Counts a request, or returns false if the limit has been reached. */
  boolean tryAcquireRequest(int limit) {
    if (requests.incrementAndGet() <= limit) {
      return true;
    }
    requests.decrementAndGet();
    return false;
  }

  /** Reserves bytes, or returns false if that would exceed the limit. */
  boolean tryReserveBytes(long delta, long limit) {
    if (bytes.addAndGet(delta) <= limit) {
      return true;
    }
    bytes.addAndGet(-delta);
    return false;
  }

  /** Adjusts the byte count regardless of the limit. A negative delta releases bytes. */
  void addBytes(long delta) {
    if (delta != 0) {
      bytes.addAndGet(delta);
    }
  }

  /** Adjusts the count that {@link #unreadBytes} returns. */
  void addUnread(long delta) {
    if (delta != 0) {
      unreadBytes.addAndGet(delta);
    }
  }

  /**
   * Returns the bytes of large responses that clients have yet to read, including those charged to
   * the engine.
   */
  long unreadBytes() {
    return unreadBytes.get();
  }

  void releaseRequest() {
    requests.decrementAndGet();
  }

  int requests() {
    return requests.get();
  }

  long bytes() {
    return bytes.get();
  }
}
