package io.stillpoint.console.command;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.DetachedTask;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Runs a long task and prints its progress. The task continues if the shell closes (OPS-3). */
public final class ProgressReporter {
  private final PrintStream err;
  private final String hint;
  private final long startNanos = System.nanoTime();
  private final AtomicReference<Supplier<String>> latest = new AtomicReference<>();
  private boolean hintPrinted;

  /**
   * Creates a reporter.
   *
   * @param err the session's error stream, which keeps progress separate from the result; Gogo
   *     redirects {@code System.err} to it on the command's thread
   * @param hint a line printed once, before the first progress line
   */
  public ProgressReporter(PrintStream err, String hint) {
    this.err = err;
    this.hint = hint;
  }

  /** Runs the task on a thread with the given name and waits uninterruptibly for its result. */
  public <T> T run(String name, Supplier<T> task) {
    T result = DetachedTask.run(name, task, this::print);
    if (hintPrinted) {
      // Print any update that arrived after the last periodic report.
      print();
    }
    return result;
  }

  /**
   * Sets the next progress line. Never blocks, so a stalled client cannot make the task hold its
   * snapshot longer.
   */
  public void update(Supplier<String> progress) {
    latest.set(progress);
  }

  /** Prints a progress line from the command's thread; returns false if the shell has closed. */
  public static boolean printToSession(String line) {
    System.err.println(line);
    return !System.err.checkError();
  }

  private void print() {
    Supplier<String> progress = latest.getAndSet(null);
    if (progress == null) {
      return;
    }
    if (!hintPrinted) {
      hintPrinted = true;
      err.println(hint);
    }
    err.println(progress.get());
  }

  /**
   * Formats the estimated remaining time as a suffix for a progress line.
   *
   * @param total the total amount of work, or 0 if unknown
   * @return the suffix, or an empty string if there is no estimate
   */
  public String timeLeft(long done, long total) {
    if (done == 0 || done >= total) {
      return "";
    }
    double seconds = (System.nanoTime() - startNanos) / 1e9 * (total - done) / done;
    return ", about " + Formats.duration(Duration.ofSeconds((long) Math.ceil(seconds))) + " left";
  }
}
