package io.stillpoint.engine.backend;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts what one user takes of an instance. The shares form a tree: the instance, its accounts,
 * their tables, and each table's operations. Times are in nanoseconds. Guarded by the {@link
 * Bulkhead}.
 */
final class Share {
  private final @Nullable Share parent;
  private final Map<String, Share> children = new HashMap<>();
  private final Map<String, AdaptiveLimit> limits = new HashMap<>();
  int running;
  long waitingBytes;

  /** The time for which requests have run. Older use counts less. */
  long recentNanos;

  /** When a request last started or finished. */
  long lastProgress;

  Share(@Nullable Share parent, long now) {
    this.parent = parent;
    lastProgress = now;
  }

  Share child(String name, long now) {
    return children.computeIfAbsent(name, absent -> new Share(this, now));
  }

  int activeChildren() {
    return children.size();
  }

  AdaptiveLimit limit(String operation, long now) {
    return limits.computeIfAbsent(operation, absent -> new AdaptiveLimit(now));
  }

  /** Counts a request that starts (1) or finishes (-1), here and in the ancestors. */
  void addRunning(int requests, long heldNanos, long now) {
    for (Share share = this; share != null; share = share.parent) {
      share.running += requests;
      share.recentNanos += heldNanos;
      share.lastProgress = now;
    }
  }

  void addWaiting(long bytes) {
    for (Share share = this; share != null; share = share.parent) {
      share.waitingBytes += bytes;
    }
  }

  /** Halves the recent use, and forgets the descendants that have been idle since a given time. */
  void age(long idleSince) {
    recentNanos /= 2;
    children
        .values()
        .removeIf(c -> c.running == 0 && c.waitingBytes == 0 && c.lastProgress - idleSince <= 0);
    children.values().forEach(child -> child.age(idleSince));
  }
}
