package io.stillpoint.server.net;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts a listener's evictions, and summarizes them in the log. Thread-safe. */
public final class Evictions {
  /** The reason for closing a connection to admit another. */
  public static final String CONNECTIONS = "connections";

  /** The reason for dropping an unfinished body or unread responses. */
  public static final String MEMORY = "memory";

  /** The reason for closing a connection with too many unauthenticated requests at a time. */
  public static final String PIPELINING = "pipelining";

  private static final Logger LOG = LoggerFactory.getLogger(Evictions.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final String listener;
  private final Map<String, Long> totals =
      new TreeMap<>(Map.of(CONNECTIONS, 0L, MEMORY, 0L, PIPELINING, 0L));
  private final Map<String, Long> unlogged = new TreeMap<>();
  private long nextLogNanos = System.nanoTime();
  private String latestAddress = "";

  /** Creates the counters of the listener with the given name. */
  public Evictions(String listener) {
    this.listener = listener;
  }

  /** Counts the eviction of the client at an IP address. */
  public synchronized void record(String reason, String address) {
    totals.merge(reason, 1L, Long::sum);
    unlogged.merge(reason, 1L, Long::sum);
    latestAddress = address;
  }

  /** Returns the counts by reason. */
  public synchronized Map<String, Long> totals() {
    return Map.copyOf(totals);
  }

  /** Logs the new evictions, at most once a minute. The listener calls this periodically. */
  public synchronized void logSummary() {
    if (!unlogged.isEmpty() && System.nanoTime() - nextLogNanos > 0) {
      LOG.warn(
          "The {} evicted clients to stay within its limits: {}, most recently {}. Look for an attack, or a client that leaks connections.",
          listener,
          unlogged.toString(),
          latestAddress);
      unlogged.clear();
      nextLogNanos = System.nanoTime() + LOG_INTERVAL.toNanos();
    }
  }
}
