package io.stillpoint.backup;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits concurrent jobs by the size of the heap (BKP-7), and per instance (SNAP-8). Thread-safe.
 */
final class JobSlots {
  /** Several times the files and pages that one job buffers, which leaves room for requests. */
  private static final long HEAP_BYTES_PER_JOB = 100L << 20;

  private final long capacity;
  private final Map<Object, String> instanceByHolder = new HashMap<>();

  JobSlots(long heapBytes) {
    capacity = Math.max(1, heapBytes / HEAP_BYTES_PER_JOB);
  }

  /** Takes a slot without a limit per instance, unless the holder has one. */
  boolean tryAcquire(Object holder) {
    return tryAcquire(holder, "", Integer.MAX_VALUE);
  }

  synchronized boolean tryAcquire(Object holder, String instance, int instanceLimit) {
    if (instanceByHolder.size() < capacity
        && Collections.frequency(instanceByHolder.values(), instance) < instanceLimit) {
      instanceByHolder.put(holder, instance);
    }
    return instanceByHolder.containsKey(holder);
  }

  synchronized void release(Object holder) {
    instanceByHolder.remove(holder);
  }
}
