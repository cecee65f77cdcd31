package io.stillpoint.console.command;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Progress;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.StringJoiner;

/**
 * Shows how far a waiting command has come. The shell's client draws each update over the previous
 * one on a terminal, and otherwise prints it as a line.
 */
public final class ProgressBar {
  /** Inheritable because Gogo may run a command on a thread that it starts itself. */
  private static final InheritableThreadLocal<Display> DISPLAY = new InheritableThreadLocal<>();

  private ProgressBar() {}

  /** What a {@link Progress} counts. */
  public enum Unit {
    ITEMS,
    /** Items and their index entries. */
    ENTRIES,
    BYTES,
    SERVERS;

    private String format(long amount) {
      return switch (this) {
        case ITEMS -> Formats.count(amount, "item");
        case ENTRIES -> Formats.count(amount) + (amount == 1 ? " entry" : " entries");
        case BYTES -> Formats.bytes(amount);
        case SERVERS -> Formats.count(amount, "server");
      };
    }
  }

  /** The client of a shell session. */
  public interface Display {
    /**
     * Replaces the progress that the client shows. May block.
     *
     * @param percent from 0 to 100, or empty if the total is unknown
     * @throws IOException if the client has gone
     */
    void show(OptionalInt percent, String text) throws IOException;
  }

  /** Sets where commands that the current thread runs show their progress. */
  public static void setDisplay(Display display) {
    DISPLAY.set(display);
  }

  /** Undoes {@link #setDisplay}, before a thread returns to its pool. */
  public static void clearDisplay() {
    DISPLAY.remove();
  }

  /**
   * Shows an update. Call it on the command's thread.
   *
   * @param activity what is being done, such as {@code Music copying}
   * @param note sentences to add, such as the reason for a delay, or empty
   * @return false if the shell has closed
   */
  public static boolean show(String activity, Progress progress, Unit unit, String note) {
    return display(percent(progress), activity + ": " + describe(progress, unit) + ". " + note);
  }

  /** Shows an activity that has no counts yet. Returns false if the shell has closed. */
  public static boolean show(String activity, String note) {
    return display(OptionalInt.empty(), activity + ". " + note);
  }

  private static boolean display(OptionalInt percent, String text) {
    Display display = DISPLAY.get();
    if (display == null) {
      // The web console runs commands without a session.
      return true;
    }
    try {
      display.show(percent, text.strip());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns a note about the size of the processed items, or an empty string if it is 0. */
  public static String sizeNote(long bytes) {
    return bytes == 0 ? "" : Formats.bytes(bytes) + " so far. ";
  }

  /** Formats progress as in {@code 40% of 5,000 items, 100 items/s, about 30 s left}. */
  public static String describe(Progress progress, Unit unit) {
    StringJoiner text = new StringJoiner(", ");
    OptionalInt percent = percent(progress);
    text.add(
        percent.isPresent()
            ? percent.getAsInt() + "% of " + unit.format(progress.total())
            : unit.format(progress.done()));
    if (progress.perSecond() > 0) {
      text.add(unit.format(progress.perSecond()) + "/s");
    }
    if (percent.isPresent() && progress.secondsLeft().isPresent()) {
      text.add("about " + Formats.seconds(progress.secondsLeft()) + " left");
    }
    return text.toString();
  }

  /** The total is an estimate. Once the work has passed it, nothing is known about the end. */
  private static OptionalInt percent(Progress progress) {
    return progress.total() > 0 && progress.done() <= progress.total()
        ? OptionalInt.of((int) (100 * progress.done() / progress.total()))
        : OptionalInt.empty();
  }
}
