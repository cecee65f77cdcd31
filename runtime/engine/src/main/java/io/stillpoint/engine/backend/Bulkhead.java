package io.stillpoint.engine.backend;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the concurrent requests on one instance. A request enters before it takes a worker thread,
 * so a slow database cannot occupy more threads than its limit. The bulkhead belongs to the
 * instance name and survives service replacement. Thread safe and non-blocking.
 */
public final class Bulkhead {
  private final String instance;
  private final AtomicInteger inFlight = new AtomicInteger();
  private volatile int limit;

  Bulkhead(String instance, int limit) {
    this.instance = instance;
    this.limit = limit;
  }

  /**
   * Enters unless the limit is reached. If this returns true, the caller must call {@link #exit}.
   */
  public boolean tryEnter() {
    // Increment optimistically and undo on overflow: one atomic operation in the common case.
    if (inFlight.incrementAndGet() <= limit) {
      return true;
    }
    inFlight.decrementAndGet();
    return false;
  }

  /**
   * Enters, or fails immediately.
   *
   * @throws OverloadException if the limit is reached
   */
  public void enter() {
    if (!tryEnter()) {
      throw overload();
    }
  }

  /** Leaves the bulkhead. Call exactly once for each successful entry. */
  public void exit() {
    inFlight.decrementAndGet();
  }

  /** Returns the error for a request that {@link #tryEnter} rejected. */
  public OverloadException overload() {
    return new OverloadException(
        "The backend instance '"
            + instance
            + "' is running "
            + limit
            + " requests, its limit. The request was not applied; send it again.");
  }

  public int limit() {
    return limit;
  }

  public int inFlight() {
    return inFlight.get();
  }

  void limit(int newLimit) {
    limit = newLimit;
  }
}
