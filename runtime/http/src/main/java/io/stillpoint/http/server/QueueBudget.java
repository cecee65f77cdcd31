package io.stillpoint.http.server;

import io.stillpoint.server.net.Evictions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the in-flight requests and buffered bytes of all connections. Thread-safe.
 *
 * <p>A request body that would exceed the byte limit displaces unfinished ones, or is rejected. A
 * response is always counted, because its work is already done, so responses can push the total
 * over the limit. Responses charged to the engine's memory budget are excluded from the total.
 */
final class QueueBudget {
  private static final int SMALL_BODY_BYTES = 64 * 1024;
  private static final int MEDIUM_BODY_BYTES = 1024 * 1024;

  private final Evictions evictions;
  private final Set<BodyBuffer> unfinished = ConcurrentHashMap.newKeySet();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();

  QueueBudget(Evictions evictions) {
    this.evictions = evictions;
  }

  /** Counts a request, or returns false if the limit has been reached. */
  boolean tryAcquireRequest(int limit) {
    if (requests.incrementAndGet() <= limit) {
      return true;
    }
    requests.decrementAndGet();
    return false;
  }

  /** Reserves more bytes for a body, or returns false if no room can be made within the limit. */
  boolean tryReserve(BodyBuffer body, int growth, long limit) {
    long size = (long) body.reservedBytes() + growth;
    // Complete bodies that await verification cannot be dropped, so they leave room for smaller
    // ones.
    long headroom = size <= SMALL_BODY_BYTES ? 0 : limit / (size <= MEDIUM_BODY_BYTES ? 8 : 4);
    while (bytes.addAndGet(growth) > limit - headroom) {
      bytes.addAndGet(-growth);
      BodyBuffer victim = victimFor(body, size);
      if (victim == null) {
        return false;
      }
      if (victim.drop()) {
        evictions.record(Evictions.MEMORY, victim.address);
      }
    }
    return true;
  }

  /**
   * Returns the other unfinished body that has stalled for longest, or null. Bodies below half of
   * the average size are spared, so that a few huge ones cannot displace slow, ordinary ones.
   */
  private @Nullable BodyBuffer victimFor(BodyBuffer body, long size) {
    long total = size;
    int count = 1;
    for (BodyBuffer other : unfinished) {
      if (other != body) {
        total += other.reservedBytes();
        count++;
      }
    }
    long threshold = total / count / 2;
    BodyBuffer victim = null;
    for (BodyBuffer other : unfinished) {
      if (other != body
          && other.reservedBytes() >= threshold
          && (victim == null || other.client.progress() - victim.client.progress() < 0)) {
        victim = other;
      }
    }
    return victim;
  }

  /** Sets whether a body is still arriving, and may therefore be dropped. */
  void setUnfinished(BodyBuffer body, boolean arriving) {
    if (arriving) {
      unfinished.add(body);
    } else if (!unfinished.isEmpty()) {
      unfinished.remove(body);
    }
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
   * Returns the bytes of responses that clients have yet to read, including those charged to the
   * engine.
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
