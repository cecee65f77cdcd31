package io.stillpoint.launcher.log;

import io.stillpoint.support.concurrent.Threads;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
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

  /** Set by the npm package, which shows standard error among the results of a test run. */
  private static final String ROUTINE_TO_STDOUT = "STILLPOINT_ROUTINE_TO_STDOUT";

  private final PrintStream out;
  private final PrintStream err;
  private final PrintStream routine;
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

  /**
   * A line of a report.
   *
   * @param routine whether it only shows progress, or an error that a client has received too
   */
  public record Line(String text, boolean routine) {}

  public Terminal(PrintStream out, PrintStream err) {
    this(out, err, Map.of());
  }

  /** Creates a terminal that prints routine lines where the environment wants them. */
  public Terminal(PrintStream out, PrintStream err, Map<String, String> environment) {
    this.out = out;
    this.err = err;
    routine = Boolean.parseBoolean(environment.get(ROUTINE_TO_STDOUT)) ? out : err;
  }

  /** Queues a line for standard output. */
  public void info(String text) {
    print(out, text);
  }

  /** Queues a line for standard error. */
  public void warn(String text) {
    print(err, text);
  }

  /** Queues a line for standard error, unless it is routine and those go elsewhere. */
  public void report(Line line) {
    print(line.routine() ? routine : err, line.text());
  }

  private void print(PrintStream stream, String text) {
    printer.execute(() -> {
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
