package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.LimitExceededException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends one read, lock or commit whose stored values would fill the heap (NET-3). The engine asks
 * only for as many items as fit, but another server can enlarge them after they were measured.
 * Thread-safe.
 */
public final class ResultLimit {
  /** A quarter of the heap, which is the most that the engine asks for in one call. */
  public static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

  private final AtomicLong received = new AtomicLong();

  /**
   * Counts bytes that the call has received. The call must not have written anything yet.
   *
   * @throws LimitExceededException if their sum exceeds {@link #MAX_BYTES}
   */
  public void add(long bytes) {
    if (received.addAndGet(bytes) > MAX_BYTES) {
      throw exceeded();
    }
  }

  /** Returns the failure of a call whose values exceed {@link #MAX_BYTES}. */
  public static LimitExceededException exceeded() {
    return new LimitExceededException(
        "The stored items need more than the memory available to one request. Use fewer items at"
            + " once, or give the server a larger heap.");
  }
}
