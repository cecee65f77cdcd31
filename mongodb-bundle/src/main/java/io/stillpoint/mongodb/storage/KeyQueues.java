package io.stillpoint.mongodb.storage;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs this server's transactions in arrival order if they share a key. MongoDB fails a transaction
 * on a conflict instead of queuing it, so quick writers of one key would starve a slower
 * transaction. Isolation does not depend on this class. Thread-safe.
 */
final class KeyQueues {
  /** For each key in use, a latch that opens when the last transaction in its queue ends. */
  private final Map<ReadKey, CountDownLatch> tails = new HashMap<>();

  /**
   * Runs a transaction after the earlier ones that use any of its keys.
   *
   * @throws TransientException if the deadline passes or the thread is interrupted first
   */
  <T> T runInOrder(List<Change> changes, Deadline deadline, Supplier<T> transaction) {
    List<ReadKey> keys =
        changes.stream()
            .map(change -> new ReadKey(change.table(), change.space(), change.key()))
            .toList();
    CountDownLatch ended = new CountDownLatch(1);
    try {
      for (CountDownLatch predecessor : enqueue(keys, ended)) {
        if (!predecessor.await(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
          throw new TransientException("MongoDB did not complete an earlier write in time.");
        }
      }
      return transaction.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The wait for an earlier write was interrupted.", e);
    } finally {
      ended.countDown();
      dequeue(keys, ended);
    }
  }

  /** Joins all queues atomically, which prevents deadlocks, and returns the predecessors. */
  private synchronized Set<CountDownLatch> enqueue(List<ReadKey> keys, CountDownLatch ended) {
    Set<CountDownLatch> predecessors = new HashSet<>();
    for (ReadKey key : keys) {
      CountDownLatch previous = tails.put(key, ended);
      if (previous != null && !previous.equals(ended)) {
        predecessors.add(previous);
      }
    }
    return predecessors;
  }

  private synchronized void dequeue(List<ReadKey> keys, CountDownLatch ended) {
    keys.forEach(key -> tails.remove(key, ended));
  }
}
