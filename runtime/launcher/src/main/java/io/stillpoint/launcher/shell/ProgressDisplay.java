package io.stillpoint.launcher.shell;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Shows a command's progress. On a terminal it redraws one line with a bar. Otherwise it prints a
 * plain line for each update that differs from the last. Not thread-safe.
 */
final class ProgressDisplay {
  private static final int BAR_WIDTH = 10;

  // ECMA-48 and VT100 sequences. A line that wrapped could not be erased, so the terminal cuts it.
  private static final String ERASE_LINE = "\r\033[K";
  private static final String WRAP_OFF = "\033[?7l";
  private static final String WRAP_ON = "\033[?7h";

  private final OutputStream err;
  private final boolean terminal;
  private boolean drawn;
  private String lastLine = "";

  ProgressDisplay(OutputStream err, boolean terminal) {
    this.err = err;
    this.terminal = terminal;
  }

  /**
   * Shows an update.
   *
   * @param percent from 0 to 100, or negative if unknown
   */
  void show(int percent, String text) throws IOException {
    // The text may quote a database's error, which can span lines.
    String line = text.replaceAll("\\p{Cntrl}+", " ");
    if (!terminal && line.equals(lastLine)) {
      return;
    }
    lastLine = line;
    // A terminal that cuts a line shows its last character in the last column, so that is a space.
    write(terminal ? ERASE_LINE + WRAP_OFF + bar(percent) + line + " " + WRAP_ON : line + "\n");
    drawn = terminal;
  }

  private static String bar(int percent) {
    if (percent < 0) {
      return "";
    }
    int filled = BAR_WIDTH * Math.min(100, percent) / 100;
    return "[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] ";
  }

  /** Removes the bar, if there is one, so that other output starts on an empty line. */
  void clear() throws IOException {
    lastLine = "";
    if (drawn) {
      drawn = false;
      write(ERASE_LINE);
    }
  }

  private void write(String text) throws IOException {
    err.write(text.getBytes(StandardCharsets.UTF_8));
    err.flush();
  }
}
