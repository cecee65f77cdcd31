package io.stillpoint.engine.write;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import java.util.Collection;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lines up this server's writers of one key, so that they do not race each other into mismatches.
 * Correctness never depends on it: another server takes other locks, and the batch's expectations
 * decide.
 *
 * <p>Keys are spread over fair locks. Writers that read first hold theirs alone; blind writers,
 * whom no one can make plan again, share, yet queue behind those that wait, so that a stream of
 * blind puts cannot starve an update of the same key. No thread owns a lock: a write whose commit
 * is answered later gives its own back on the thread that answers it.
 */
final class KeyLocks {
  // Two busy keys that share a stripe wait for each other's commit: many more stripes than threads.
  private static final int STRIPES = 4096;

  /** All there are, so that whoever has them is alone. */
  private static final int ALONE = Integer.MAX_VALUE;

  private final Semaphore[] stripes = new Semaphore[STRIPES];

  KeyLocks() {
    for (int i = 0; i < STRIPES; i++) {
      stripes[i] = new Semaphore(ALONE, true);
    }
  }

  /** Locks that a write holds. Closed once, by any thread. */
  static final class Held implements AutoCloseable {
    private final Semaphore[] locks;
    private final int permits;
    private int taken;

    private Held(int locks, int permits) {
      this.locks = new Semaphore[locks];
      this.permits = permits;
    }

    /** Queues for a lock, at most so long; says whether it is held now. */
    private boolean take(Semaphore lock, long nanos) throws InterruptedException {
      // Unlike tryAcquire(), this one keeps the queue's order even when its time is up.
      if (!lock.tryAcquire(permits, Math.max(0, nanos), TimeUnit.NANOSECONDS)) {
        return false;
      }
      locks[taken++] = lock;
      return true;
    }

    @Override
    public void close() {
      while (taken > 0) {
        locks[--taken].release(permits);
      }
    }
  }

  /**
   * Takes the locks of all keys, always in the same order, so that no two callers wait for each
   * other.
   *
   * @param shared whether other blind writers may hold them too
   * @throws TransientException if they are not free by the deadline, or the thread is interrupted;
   *     none is held then
   */
  Held lock(Collection<ReadKey> keys, boolean shared, Deadline deadline) {
    int[] numbers =
        keys.size() == 1
            ? new int[] {stripe(keys.iterator().next())}
            : keys.stream().mapToInt(KeyLocks::stripe).sorted().distinct().toArray();
    Held held = new Held(numbers.length, shared ? 1 : ALONE);
    try {
      for (int number : numbers) {
        if (!held.take(stripes[number], deadline.remainingNanos())) {
          throw new TransientException(
              "Other writers of the same item kept it busy for too long. Nothing was written; try"
                  + " again.");
        }
      }
      Held taken = held;
      held = null;
      return taken;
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
   * Takes a blind writer's lock of one key without waiting.
   *
   * @return null if somebody holds it alone or waits for it
   */
  Held tryLockShared(ReadKey key) {
    Held held = new Held(1, 1);
    try {
      return held.take(stripes[stripe(key)], 0) ? held : null;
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
