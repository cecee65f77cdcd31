package io.stillpoint.console.probe;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a value on a background thread and shares it between callers. At most one read runs at a
 * time, so a source that hangs occupies one thread however often it is polled. Thread-safe.
 *
 * @param <T> the type of the value
 */
public final class Probe<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Probe.class);

  private final String name;
  private final Supplier<T> source;
  private @Nullable FutureTask<T> latest;
  private volatile long finishedNanos;

  public Probe(String name, Supplier<T> source) {
    this.name = name;
    this.source = source;
  }

  /**
   * Starts a read, unless one is running or finished less than {@code maxAge} ago. Does not block.
   */
  public synchronized Reading<T> read(Duration maxAge) {
    if (latest == null || hasExpired(maxAge)) {
      FutureTask<T> next = new FutureTask<>(this::readSource);
      Threads.start("stillpoint-probe", next);
      latest = next;
    }
    return new Reading<>(name, latest);
  }

  /** Returns whether the latest read finished at least {@code maxAge} ago. */
  public synchronized boolean hasExpired(Duration maxAge) {
    return latest != null
        && latest.isDone()
        && System.nanoTime() - finishedNanos >= maxAge.toNanos();
  }

  private T readSource() {
    try {
      return source.get();
    } catch (AdminException | CommandException e) {
      throw e;
    } catch (RuntimeException | LinkageError e) {
      LOG.info("Cannot read '{}'", name, e);
      throw new AdminException("Cannot read '" + name + "'. See log/stillpoint.log.");
    } finally {
      finishedNanos = System.nanoTime();
    }
  }

  /** A running or finished read of the named probe. */
  public record Reading<T>(String name, Future<T> result) {
    /** Waits until the read has ended in any way, but no longer than {@code limit}. */
    public void awaitQuietly(Duration limit) {
      try {
        await(Deadline.after(limit));
      } catch (AdminException ignored) {
        // The caller learns the outcome from a later await.
      }
    }

    /**
     * Waits for the value. The read continues after a timeout.
     *
     * @throws AdminException if the read failed or the deadline passed
     */
    public T await(Deadline deadline) {
      try {
        return result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        throw new AdminException(Failures.message(Failures.cause(e)));
      } catch (TimeoutException e) {
        throw new AdminException(
            "Timed out reading '"
                + name
                + "'. A database or the backup store may be unresponsive.");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AdminException("Interrupted while reading '" + name + "'.");
      }
    }
  }
}
