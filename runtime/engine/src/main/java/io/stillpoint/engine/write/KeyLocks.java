package io.stillpoint.engine.write;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import java.util.Collection;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Serializes this server's writes to each key, to reduce conflicts. Correctness does not depend on
 * these locks: the batch's expectations detect conflicts, including those with other servers.
 *
 * <p>Keys are hashed to fair, striped locks. A read-modify-write takes its lock exclusively. Blind
 * writes share the lock but queue behind waiters, so that a stream of puts cannot starve an update.
 * The locks are semaphores because an asynchronous commit releases its lock on another thread.
 */
final class KeyLocks {
  // Far more stripes than threads, because keys on one stripe wait for each other's commits.
  private static final int STRIPES = 4096;

  /** An exclusive lock takes all permits of its stripe; a shared lock takes one. */
  private static final int EXCLUSIVE = Integer.MAX_VALUE;

  private final Semaphore[] stripes = new Semaphore[STRIPES];

  KeyLocks() {
    for (int i = 0; i < STRIPES; i++) {
      stripes[i] = new Semaphore(EXCLUSIVE, true);
    }
  }

  /** The locks held by one write. Any thread may close it, once. */
  static final class Held implements AutoCloseable {
    private final Semaphore[] locks;
    private final int permits;
    private int acquired;

    private Held(int locks, int permits) {
      this.locks = new Semaphore[locks];
      this.permits = permits;
    }

    /** Acquires a lock, or returns false on timeout. */
    private boolean tryAcquire(Semaphore lock, long nanos) throws InterruptedException {
      // The timed tryAcquire respects fairness even with a zero timeout; the untimed one does not.
      if (!lock.tryAcquire(permits, Math.max(0, nanos), TimeUnit.NANOSECONDS)) {
        return false;
      }
      locks[acquired++] = lock;
      return true;
    }

    @Override
    public void close() {
      while (acquired > 0) {
        locks[--acquired].release(permits);
      }
    }
  }

  /**
   * Locks all keys, in stripe order to avoid deadlock.
   *
   * @param shared whether other blind writes may hold the locks at the same time
   * @throws TransientException on timeout or interrupt; no lock is held then
   */
  Held lock(Collection<ReadKey> keys, boolean shared, Deadline deadline) {
    int[] indexes =
        keys.size() == 1
            ? new int[] {stripe(keys.iterator().next())}
            : keys.stream().mapToInt(KeyLocks::stripe).sorted().distinct().toArray();
    Held held = new Held(indexes.length, shared ? 1 : EXCLUSIVE);
    try {
      for (int index : indexes) {
        if (!held.tryAcquire(stripes[index], deadline.remainingNanos())) {
          throw new TransientException(
              "Other writers kept the item locked until the request timed out. Nothing was"
                  + " written; send it again.");
        }
      }
      Held acquired = held;
      held = null;
      return acquired;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping. Nothing was written.", e);
    } finally {
      if (held != null) {
        held.close();
      }
    }
  }

  /**
   * Takes the shared lock of one key without waiting.
   *
   * @return null if the lock is held exclusively or has waiters
   */
  Held tryLockShared(ReadKey key) {
    Held held = new Held(1, 1);
    try {
      return held.tryAcquire(stripes[stripe(key)], 0) ? held : null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private static int stripe(ReadKey key) {
    int hash = key.hashCode() * 0x9E3779B9;
    return (hash ^ (hash >>> 15)) & (STRIPES - 1);
  }
}
