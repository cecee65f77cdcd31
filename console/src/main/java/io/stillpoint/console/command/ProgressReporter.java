package io.stillpoint.console.command;

import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.engine.admin.DetachedTask;
import io.stillpoint.engine.admin.Progress;
import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Runs a long task and shows its {@link ProgressBar}. The task continues if the shell closes
 * (OPS-3).
 */
public final class ProgressReporter {
  private final PrintStream err;
  private final String hint;
  private final String activity;
  private final Unit unit;
  private final AtomicReference<Update> latest = new AtomicReference<>();
  private boolean hintPrinted;

  private record Update(Progress progress, long bytes) {}

  /**
   * Creates a reporter.
   *
   * @param err the session's error stream, which keeps progress separate from the result; Gogo
   *     redirects {@code System.err} to it on the command's thread
   * @param hint a line printed once, before the first progress
   * @param activity what the task does, such as {@code Exporting}
   */
  public ProgressReporter(PrintStream err, String hint, String activity, Unit unit) {
    this.activity = activity;
    this.unit = unit;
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
   * Sets the progress to show next. Never blocks, so a stalled client cannot make the task hold its
   * snapshot longer.
   */
  public void update(Progress progress) {
    update(progress, 0);
  }

  /** Like {@link #update(Progress)}, with the size of the processed items. */
  public void update(Progress progress, long bytes) {
    latest.set(new Update(progress, bytes));
  }

  /**
   * Prints a line that is not part of the result, from the command's thread; returns false if the
   * shell has closed.
   */
  public static boolean printToSession(String line) {
    System.err.println(line);
    return !System.err.checkError();
  }

  private void print() {
    Update next = latest.getAndSet(null);
    if (next == null) {
      return;
    }
    if (!hintPrinted) {
      hintPrinted = true;
      err.println(hint);
    }
    ProgressBar.show(activity, next.progress(), unit, ProgressBar.sizeNote(next.bytes()));
  }
}
