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
final class CallTickets {
  static final int UNLIMITED = Integer.MAX_VALUE;

  private final ToIntFunction<String> limits;

  /** By URL, the open tickets in the order of asking. The granted ones are therefore the first. */
  private final Map<String, List<Ticket>> queues = new HashMap<>();

  CallTickets(ToIntFunction<String> limits) {
    this.limits = limits;
  }

  /**
   * Joins a URL's queue. The caller must close the ticket, granted or not.
   *
   * @param onGrant runs on any thread, and must not block
   */
  Ticket request(String url, Runnable onGrant) {
    Ticket ticket = new Ticket(url, onGrant);
    synchronized (this) {
      queues.computeIfAbsent(url, _ -> new ArrayList<>()).add(ticket);
    }
    grant(url).forEach(Runnable::run);
    return ticket;
  }

  boolean isLimited(String url) {
    return limits.applyAsInt(url) != UNLIMITED;
  }

  /** Returns the listeners, which the caller runs without the lock. */
  private synchronized List<Runnable> grant(String url) {
    List<Ticket> queue = queues.getOrDefault(url, List.of());
    List<Runnable> listeners = new ArrayList<>();
    for (Ticket ticket : queue.subList(0, Math.min(queue.size(), limits.applyAsInt(url)))) {
      if (!ticket.granted) {
        ticket.granted = true;
        listeners.add(ticket.onGrant);
      }
    }
    return listeners;
  }

  private synchronized void remove(Ticket ticket) {
    List<Ticket> queue = queues.get(ticket.url);
    if (queue != null && queue.remove(ticket) && queue.isEmpty()) {
      queues.remove(ticket.url);
    }
  }

  /** A place in a URL's queue, and then the right to one call. */
  final class Ticket implements AutoCloseable {
    private final String url;
    private final Runnable onGrant;
    private volatile boolean granted;

    private Ticket(String url, Runnable onGrant) {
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
