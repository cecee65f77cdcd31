package io.stillpoint.engine.backup;

import io.stillpoint.engine.backend.InstanceProperties;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the restores and imports that this server runs on each instance (SNAP-8). Each uses one
 * connection. Thread-safe.
 */
final class LoadSlots {
  private final Map<Object, String> instanceByHolder = new HashMap<>();

  /**
   * Snapshot permits cover at most half of an instance's pool, so half as many slots cover a
   * quarter.
   */
  synchronized boolean tryAcquire(Object holder, InstanceProperties instance) {
    if (Collections.frequency(instanceByHolder.values(), instance.name())
        >= Math.max(1, instance.permits() / 2)) {
      return false;
    }
    instanceByHolder.put(holder, instance.name());
    return true;
  }

  synchronized void release(Object holder) {
    instanceByHolder.remove(holder);
  }
}
