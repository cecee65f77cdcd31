package io.stillpoint.launcher.log;

import io.stillpoint.support.concurrent.Threads;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Prints messages on a background thread, so that a blocked terminal (Ctrl-S, a full pipe) cannot
 * block the server. Once {@value #MAX_QUEUED} messages are queued, new ones are dropped and
 * counted. Thread safe.
 */
public final class Terminal {
  static final int MAX_QUEUED = 1_000;

  private final PrintStream out;
  private final PrintStream err;
  private final AtomicLong dropped = new AtomicLong();
  private final ThreadPoolExecutor printer =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          Threads.factory("stillpoint-terminal"),
          (text, full) -> dropped.incrementAndGet());

  public Terminal(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  /** Queues a line for standard output. */
  public void info(String text) {
    print(out, text);
  }

  /** Queues a line for standard error. */
  public void warn(String text) {
    print(err, text);
  }

  private void print(PrintStream stream, String text) {
    printer.execute(
        () -> {
          stream.println(text);
          reportDropped();
        });
  }

  /** Reports dropped lines once the queue is empty, which is where they would have appeared. */
  private void reportDropped() {
    long lines = printer.getQueue().isEmpty() ? dropped.getAndSet(0) : 0;
    if (lines > 0) {
      err.println(lines + " lines were dropped while the terminal was blocked. See the log.");
    }
  }

  /** Waits until the queued messages are printed or the timeout expires. */
  public void flush(Duration timeout) {
    try {
      printer.submit(this::reportDropped).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      // The terminal is blocked; give up.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
