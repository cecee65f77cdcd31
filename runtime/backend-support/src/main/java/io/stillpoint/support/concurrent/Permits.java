package io.stillpoint.support.concurrent;

import io.stillpoint.api.error.LimitExceededException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Limits the number of long-running readers, such as snapshots, on one instance (SNAP-8). A request
 * over the limit fails immediately instead of waiting. Thread-safe.
 */
public final class Permits {
  /** What a permit is used for. All kinds share one limit. */
  public enum Kind {
    SNAPSHOT("snapshot", "snapshots"),
    COPY("online copy", "online copies");

    private final String singular;
    private final String plural;

    Kind(String singular, String plural) {
      this.singular = singular;
      this.plural = plural;
    }
  }

  private final String instance;
  private final int total;
  private final String noun;
  private final Map<Kind, Integer> held = new EnumMap<>(Kind.class);

  /**
   * Creates {@code total} free permits.
   *
   * @param instance the instance name, for error messages
   * @param noun the backend's word for one permit in error messages: "permit" or "slot"
   */
  public Permits(String instance, int total, String noun) {
    this.instance = instance;
    this.total = total;
    this.noun = noun;
  }

  public int total() {
    return total;
  }

  public synchronized int free() {
    return total - held.values().stream().mapToInt(Integer::intValue).sum();
  }

  /**
   * Takes a permit.
   *
   * @return an idempotent action that releases the permit
   * @throws LimitExceededException if no permit is free
   */
  public synchronized Runnable take(Kind kind) {
    if (free() == 0) {
      throw new LimitExceededException(
          String.format(
              Locale.ROOT,
              "Instance '%s': %s taken: %s. Wait for one to finish, or cancel one"
                  + " (snapshot:list shows exports).",
              instance,
              total == 1 ? "the only " + noun + " is" : "all " + total + " " + noun + "s are",
              describeUsage()));
    }
    held.merge(kind, 1, Integer::sum);
    AtomicBoolean released = new AtomicBoolean();
    return () -> {
      if (released.compareAndSet(false, true)) {
        release(kind);
      }
    };
  }

  private synchronized void release(Kind kind) {
    held.merge(kind, -1, Integer::sum);
  }

  private String describeUsage() {
    StringJoiner usage = new StringJoiner(", ");
    held.forEach((kind, count) -> {
      if (count > 0) {
        usage.add(count + " " + (count == 1 ? kind.singular : kind.plural));
      }
    });
    return usage.toString();
  }
}
