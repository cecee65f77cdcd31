package io.stillpoint.engine.backend;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.ExpiryTimer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent requests on one instance, and with them the threads and memory that a slow
 * database can occupy. Further requests wait in a bounded queue, without a thread, as long as the
 * instance makes progress.
 *
 * <p>The bulkhead belongs to the instance name and survives service replacement. Thread safe and
 * non-blocking.
 */
public final class Bulkhead {
  /** Fits all the requests that a {@link RequestSuspension} resumes at once. */
  static final int MAX_WAITING = RequestSuspension.MAX_PARKED;

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  /**
   * A full bulkhead that has admitted no request for this long rejects requests instead of queuing
   * them.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

  private record Waiter(CompletableFuture<Void> admitted, long sinceNanos) {}

  private final String instance;
  private final LongSupplier nanoTime;
  private final Deque<Waiter> waiting = new ArrayDeque<>();
  private final ExpiryTimer timer = new ExpiryTimer(this::rejectExpired);
  private int inFlight;
  private int limit;
  private long lastAdmissionNanos;

  Bulkhead(String instance, int limit) {
    this(instance, limit, System::nanoTime);
  }

  Bulkhead(String instance, int limit, LongSupplier nanoTime) {
    this.instance = instance;
    this.limit = limit;
    this.nanoTime = nanoTime;
  }

  /**
   * Acquires a permit, in arrival order.
   *
   * @return completes once the caller holds a permit, possibly on the thread of an {@link #exit};
   *     fails with SERVICE_UNAVAILABLE if the queue is full, the wait is too long or the instance
   *     has stalled
   */
  public synchronized CompletableFuture<Void> enter() {
    if (waiting.isEmpty() && tryTakePermit()) {
      return CompletableFuture.completedFuture(null);
    }
    if (waiting.size() >= MAX_WAITING || isStalled()) {
      return CompletableFuture.failedFuture(overload());
    }
    Waiter waiter = new Waiter(new CompletableFuture<>(), nanoTime.getAsLong());
    waiting.add(waiter);
    timer.arm();
    return waiter.admitted();
  }

  /**
   * Enters for one step of a background job, without waiting. While requests are queued, one job at
   * a time may exceed the limit by one, so that the queue cannot starve it.
   *
   * @return whether the caller holds a permit
   */
  public synchronized boolean tryEnter() {
    if (inFlight == limit && !waiting.isEmpty() && !isStalled()) {
      inFlight++;
      return true;
    }
    return tryTakePermit();
  }

  /** Releases a permit. Call exactly once for each successful entry. */
  public void exit() {
    synchronized (this) {
      inFlight--;
    }
    admitWaiting();
  }

  private boolean tryTakePermit() {
    if (inFlight >= limit) {
      return false;
    }
    inFlight++;
    lastAdmissionNanos = nanoTime.getAsLong();
    return true;
  }

  private boolean isStalled() {
    return inFlight >= limit && nanoTime.getAsLong() - lastAdmissionNanos > STALL_TIMEOUT.toNanos();
  }

  private void admitWaiting() {
    for (Waiter next = pollAdmitted(); next != null; next = pollAdmitted()) {
      next.admitted().complete(null);
    }
  }

  private synchronized @Nullable Waiter pollAdmitted() {
    return !waiting.isEmpty() && tryTakePermit() ? waiting.remove() : null;
  }

  private boolean rejectExpired() {
    for (Waiter next = pollExpired(); next != null; next = pollExpired()) {
      next.admitted().completeExceptionally(overload());
    }
    synchronized (this) {
      return !waiting.isEmpty();
    }
  }

  private synchronized @Nullable Waiter pollExpired() {
    Waiter first = waiting.peek();
    return first != null
            && (isStalled() || nanoTime.getAsLong() - first.sinceNanos() > MAX_WAIT.toNanos())
        ? waiting.remove()
        : null;
  }

  private ServiceException overload() {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The backend instance '"
            + instance
            + "' is overloaded: "
            + overloadReason()
            + ". The request was not applied; send it again.");
  }

  private synchronized String overloadReason() {
    if (isStalled()) {
      return "none of its running requests has finished for " + STALL_TIMEOUT.toSeconds() + " s";
    }
    return waiting.size() >= MAX_WAITING
        ? MAX_WAITING + " requests are already waiting"
        : "the request waited " + MAX_WAIT.toSeconds() + " s to start";
  }

  public synchronized int inFlight() {
    return inFlight;
  }

  public synchronized int limit() {
    return limit;
  }

  void limit(int newLimit) {
    synchronized (this) {
      limit = newLimit;
    }
    admitWaiting();
  }
}
