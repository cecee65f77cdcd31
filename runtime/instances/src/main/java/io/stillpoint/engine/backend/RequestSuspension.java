package io.stillpoint.engine.backend;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parks new requests for one instance while its bundle is replaced (RT-3). A parked request has
 * applied nothing and occupies neither a thread nor the bulkhead. It starts from the beginning when
 * the suspension ends. Requests already in flight continue; {@link RequestSuspensions#drain} waits
 * for them.
 *
 * <p>A suspension ends on {@link #close} or on timeout, so a hung update cannot block requests
 * forever. Thread safe.
 */
public final class RequestSuspension implements AutoCloseable {
  static final int MAX_PARKED = 1_000;

  static final long MAX_PARKED_BYTES = 64L << 20;

  private final String instance;
  private final RequestSuspensions suspensions;
  private final CountDownLatch end = new CountDownLatch(1);

  /** Null once the suspension has ended. */
  private @Nullable Deque<Runnable> parked = new ArrayDeque<>();

  private long bytes;

  private int totalParked;

  RequestSuspension(String instance, RequestSuspensions suspensions) {
    this.instance = instance;
    this.suspensions = suspensions;
  }

  public String instance() {
    return instance;
  }

  /**
   * Parks a request.
   *
   * @param request resumes the request without blocking
   * @param size the request size in bytes
   * @return false if the suspension has ended and the request can start now
   * @throws ServiceException SERVICE_UNAVAILABLE if the count or size limit is reached
   */
  public boolean park(Runnable request, long size) {
    synchronized (this) {
      if (parked == null) {
        return false;
      }
      if (parked.size() < MAX_PARKED && bytes + size <= MAX_PARKED_BYTES) {
        parked.add(request);
        bytes += size;
        totalParked++;
        return true;
      }
    }
    throw new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The bundle of the backend instance '"
            + instance
            + "' is being replaced and the queue of waiting requests is full (limit: "
            + MAX_PARKED
            + " requests or "
            + (MAX_PARKED_BYTES >> 20)
            + " MB). The request was not applied; send it again.");
  }

  /** Returns the number of requests parked since the suspension began. */
  public synchronized int totalParked() {
    return totalParked;
  }

  /** Waits for the suspension to end. Returns false on timeout or interruption. */
  boolean awaitEnd(Deadline deadline) {
    try {
      return end.await(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  boolean awaitEnd(Duration timeout) {
    return awaitEnd(Deadline.after(timeout));
  }

  /** Ends the suspension and resumes the parked requests in arrival order. Idempotent. */
  @Override
  public void close() {
    // Unregister first, so that a request that cannot park does not find this suspension again.
    suspensions.remove(this);
    Deque<Runnable> waiting;
    synchronized (this) {
      waiting = parked;
      parked = null;
    }
    end.countDown();
    if (waiting != null) {
      waiting.forEach(Runnable::run);
    }
  }
}
