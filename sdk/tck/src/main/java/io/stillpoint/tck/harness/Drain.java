package io.stillpoint.tck.harness;

import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads a cursor to its end within a timeout (CONF-4). A timeout failure reports the stage and
 * entry count, which distinguishes an endless stream from a slow machine.
 */
public final class Drain {
  /** Keeps an endless stream from filling the heap before the timeout. */
  private static final int MAX_RETAINED = 200_000;

  private Drain() {}

  /** Returns the timeout. Reads the property on each call because the mutant runner lowers it. */
  private static int timeoutSeconds() {
    return Integer.getInteger("stillpoint.tck.drainSeconds", 120);
  }

  /**
   * Returns the cursor's remaining entries in order.
   *
   * @param stage names the data being read in failure messages
   * @throws io.stillpoint.api.error.StorageException if the cursor fails
   */
  public static List<Entry> all(EntryCursor cursor, String stage) {
    int seconds = timeoutSeconds();
    AtomicInteger count = new AtomicInteger();
    List<Entry> entries = new ArrayList<>();
    FutureTask<List<Entry>> reading =
        new FutureTask<>(() -> {
          for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
            if (count.incrementAndGet() <= MAX_RETAINED) {
              entries.add(entry);
            }
            if (Thread.interrupted()) {
              throw new InterruptedException("the drain's deadline passed");
            }
          }
          return entries;
        });
    Threads.start("stillpoint-tck-drain", reading);
    try {
      return reading.get(seconds, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      reading.cancel(true);
      throw ContractAssertions.violation(
          "CONF-4/drain-deadline",
          "a stream ends after its last item (within " + seconds + " s)",
          "still reading at stage '" + stage + "' after " + count + " entries",
          e);
    } catch (InterruptedException e) {
      reading.cancel(true);
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted at stage '" + stage + "'", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException error) {
        throw error;
      }
      throw new IllegalStateException("stage '" + stage + "'", e.getCause());
    }
  }
}
