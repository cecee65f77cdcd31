package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Decides when this server may resume a table intent that another server started.
 *
 * <p>A server cannot tell whether the originator is still alive. It therefore waits until it has
 * observed the intent for longer than any request can run. After that, several servers may resume
 * the intent concurrently, because every step is idempotent. Thread-safe.
 */
final class IntentTakeoverPolicy {
  /** Twice the request timeout. */
  static final Duration DEFAULT_DELAY = Duration.ofSeconds(10);

  private final EngineClock clock;
  private final Metadata metadata;
  private final Duration takeoverDelay;

  /** Keys of the intents that were started here, until they are known to be complete. */
  private final Set<String> localIntents = ConcurrentHashMap.newKeySet();

  /** When this server first saw each remote intent, by key. */
  private final Map<String, Long> firstSeenNanos = new ConcurrentHashMap<>();

  IntentTakeoverPolicy(EngineClock clock, Metadata metadata, Duration takeoverDelay) {
    this.clock = clock;
    this.metadata = metadata;
    this.takeoverDelay = takeoverDelay;
  }

  boolean isLocal(TableIntent intent) {
    return localIntents.contains(intent.key());
  }

  Set<String> localKeys() {
    return Set.copyOf(localIntents);
  }

  void addLocal(TableIntent intent) {
    localIntents.add(intent.key());
  }

  void removeLocal(String key) {
    localIntents.remove(key);
  }

  /**
   * Returns how long to wait before resuming an intent. The delay is zero if this server started
   * the intent or the metadata store is not shared.
   */
  Duration remainingDelay(TableIntent intent) {
    if (localIntents.contains(intent.key()) || !metadata.isShared()) {
      return Duration.ZERO;
    }
    long now = clock.nanoTime();
    long ageNanos = now - firstSeenNanos.computeIfAbsent(intent.key(), key -> now);
    Duration remainingDelay = takeoverDelay.minusNanos(ageNanos);
    return remainingDelay.isNegative() ? Duration.ZERO : remainingDelay;
  }

  /** Discards the timestamps of intents that are no longer active. */
  void retain(Collection<TableIntent> active) {
    firstSeenNanos
        .keySet()
        .retainAll(
            active.stream().map(TableIntent::key).collect(Collectors.toCollection(HashSet::new)));
  }
}
