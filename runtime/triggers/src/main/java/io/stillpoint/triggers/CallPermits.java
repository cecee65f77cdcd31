package io.stillpoint.triggers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Limits this server's concurrent calls of each URL, and grants them in the order of asking. Unlike
 * with a semaphore, a waiting shard holds no thread, and its job keeps renewing its lease. No
 * method blocks. Thread-safe.
 */
final class CallPermits {
  static final int UNLIMITED = Integer.MAX_VALUE;

  private final ToIntFunction<String> limits;

  /** By URL, the open permits in the order of asking. The granted ones are therefore the first. */
  private final Map<String, List<Permit>> queues = new HashMap<>();

  CallPermits(ToIntFunction<String> limits) {
    this.limits = limits;
  }

  /**
   * Joins a URL's queue. The caller must close the permit, granted or not.
   *
   * @param onGrant runs on any thread, and must not block
   */
  Permit request(String url, Runnable onGrant) {
    Permit permit = new Permit(url, onGrant);
    synchronized (this) {
      queues.computeIfAbsent(url, unused -> new ArrayList<>()).add(permit);
    }
    grant(url).forEach(Runnable::run);
    return permit;
  }

  boolean isLimited(String url) {
    return limits.applyAsInt(url) != UNLIMITED;
  }

  /** Returns the listeners, which the caller runs without the lock. */
  private synchronized List<Runnable> grant(String url) {
    List<Permit> queue = queues.getOrDefault(url, List.of());
    List<Runnable> listeners = new ArrayList<>();
    for (Permit permit : queue.subList(0, Math.min(queue.size(), limits.applyAsInt(url)))) {
      if (!permit.granted) {
        permit.granted = true;
        listeners.add(permit.onGrant);
      }
    }
    return listeners;
  }

  private synchronized void remove(Permit permit) {
    List<Permit> queue = queues.get(permit.url);
    if (queue != null && queue.remove(permit) && queue.isEmpty()) {
      queues.remove(permit.url);
    }
  }

  /** A place in a URL's queue, and then the right to one call. */
  final class Permit implements AutoCloseable {
    private final String url;
    private final Runnable onGrant;
    private volatile boolean granted;

    private Permit(String url, Runnable onGrant) {
      this.url = url;
      this.onGrant = onGrant;
    }

    boolean isGranted() {
      return granted;
    }

    /** Idempotent. */
    @Override
    public void close() {
      remove(this);
      grant(url).forEach(Runnable::run);
    }
  }
}
