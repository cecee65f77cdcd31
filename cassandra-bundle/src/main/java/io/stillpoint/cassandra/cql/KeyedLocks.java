package io.stillpoint.cassandra.cql;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serializes this server's work on each key, because concurrent lightweight transactions on one
 * partition abort each other. Correctness does not depend on these fair locks. Thread-safe.
 */
public final class KeyedLocks<K> {
  private final Map<K, SharedLock> locks = new ConcurrentHashMap<>();

  private record SharedLock(ReentrantLock lock, int users) {}

  /**
   * Runs an action while holding locks.
   *
   * @param keys in an order that all callers share
   * @throws TransientException if a lock is not free by the deadline
   */
  public <T> T withLocks(List<K> keys, Deadline deadline, Supplier<T> action) {
    int joined = 0;
    try {
      for (K key : keys) {
        SharedLock shared =
            locks.compute(
                key,
                (_, old) ->
                    old == null
                        ? new SharedLock(new ReentrantLock(true), 1)
                        : new SharedLock(old.lock(), old.users() + 1));
        joined++;
        if (!shared.lock().tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
          throw new TransientException(
              "Other writes kept a Cassandra partition busy until the deadline.");
        }
      }
      return action.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The call was interrupted.", e);
    } finally {
      keys.subList(0, joined).forEach(key -> locks.compute(key, (_, shared) -> leave(shared)));
    }
  }

  private static @Nullable SharedLock leave(SharedLock shared) {
    if (shared.lock().isHeldByCurrentThread()) {
      shared.lock().unlock();
    }
    return shared.users() == 1 ? null : new SharedLock(shared.lock(), shared.users() - 1);
  }
}
