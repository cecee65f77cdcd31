package io.stillpoint.launcher.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Limits each log source to {@value #MAX_LINES} lines per ten seconds, so that a bundle cannot
 * flood the log (RT-6). A source is the first three segments of a logger name. Excess lines are
 * dropped with one warning. The audit log is exempt.
 */
final class RateLimitFilter extends TurboFilter {
  static final int MAX_LINES = 2_000;
  static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int SOURCE_SEGMENTS = 3;

  private final Map<String, Window> windows = new ConcurrentHashMap<>();
  private final LongSupplier clock;

  /** Creates a filter whose clock behaves like {@link System#nanoTime}. */
  RateLimitFilter(LongSupplier clock) {
    this.clock = clock;
  }

  /** The line count of one source in its current window. */
  private record Window(long startNanos, AtomicInteger lines) {}

  @Override
  public FilterReply decide(
      Marker marker, Logger logger, Level level, String format, Object[] values, Throwable thrown) {
    // A null format means a level check such as isInfoEnabled().
    if (format == null
        || !level.isGreaterOrEqual(logger.getEffectiveLevel())
        || logger.getName().startsWith("stillpoint.")) {
      return FilterReply.NEUTRAL;
    }
    String source = source(logger.getName());
    long now = clock.getAsLong();
    Window window =
        windows.compute(
            source,
            (name, last) ->
                last == null || now - last.startNanos() > WINDOW_NANOS
                    ? new Window(now, new AtomicInteger())
                    : last);
    int lines = window.lines().incrementAndGet();
    if (lines == MAX_LINES + 1) {
      LoggerFactory.getLogger("stillpoint.log")
          .warn(
              "{} logged more than {} lines in {} s; dropping its output for the rest of that"
                  + " interval.",
              source,
              MAX_LINES,
              TimeUnit.NANOSECONDS.toSeconds(WINDOW_NANOS));
    }
    return lines > MAX_LINES ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private static String source(String name) {
    int end = -1;
    for (int i = 0; i < SOURCE_SEGMENTS; i++) {
      end = name.indexOf('.', end + 1);
      if (end < 0) {
        return name;
      }
    }
    return name.substring(0, end);
  }
}
