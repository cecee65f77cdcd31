package io.stillpoint.simulator.kernel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What has happened in one run, for people. Its level does not change the run. */
public final class Trace {
  /** How much a trace has. Each level includes those before it. */
  public enum Level {
    /** The actions and faults. */
    STEPS,
    /** The servers' logs. */
    LOGS,
    /** Their debug logs, and every request with its response. */
    DEBUG
  }

  private final Level level;
  private final List<String> lines = new ArrayList<>();

  public Trace(Level level) {
    this.level = level;
  }

  boolean includes(Level detail) {
    return detail.compareTo(level) <= 0;
  }

  void add(Duration time, String process, String text) {
    lines.add(String.format(Locale.ROOT, "%12.6f %-6s %s", time.toNanos() / 1e9, process, text));
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
