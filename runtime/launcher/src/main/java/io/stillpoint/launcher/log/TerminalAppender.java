package io.stillpoint.launcher.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import io.stillpoint.server.config.Development;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints each warning or error as one line on the terminal. Output is buffered until {@link #open},
 * so that a failed startup shows only the launcher's one-line explanation. A full buffer opens the
 * terminal early, so that no line is lost.
 */
final class TerminalAppender extends AppenderBase<ILoggingEvent> {
  static final int MAX_BUFFERED = 100;

  private final Terminal terminal;
  private final @Nullable Encoder<ILoggingEvent> json;
  private final List<Terminal.Line> buffered = new ArrayList<>();
  private @Nullable String firstError;
  private boolean open;

  /**
   * Creates an appender. Unless {@code json} is null, it prints all events with that encoder, for a
   * log collector.
   */
  TerminalAppender(Terminal terminal, @Nullable Encoder<ILoggingEvent> json) {
    this.json = json;
    this.terminal = terminal;
  }

  /** Prints the buffered warnings and stops buffering. */
  synchronized void open() {
    open = true;
    buffered.forEach(terminal::report);
    buffered.clear();
  }

  /** Returns the text of the first error, or null. */
  synchronized @Nullable String firstError() {
    return firstError;
  }

  @Override
  protected synchronized void append(ILoggingEvent event) {
    if (json == null && !event.getLevel().isGreaterOrEqual(Level.WARN)) {
      return;
    }
    if (firstError == null && event.getLevel().isGreaterOrEqual(Level.ERROR)) {
      firstError = text(event);
    }
    if (buffered.size() == MAX_BUFFERED) {
      open();
    }
    Terminal.Line line =
        new Terminal.Line(line(event), event.getLoggerName().equals(Development.REJECTION_LOGGER));
    if (open) {
      terminal.report(line);
    } else {
      buffered.add(line);
    }
  }

  private String line(ILoggingEvent event) {
    if (json != null) {
      return new String(json.encode(event), StandardCharsets.UTF_8).strip();
    }
    LocalTime time =
        Instant.ofEpochMilli(event.getTimeStamp())
            .atZone(ZoneId.systemDefault())
            .toLocalTime()
            .truncatedTo(ChronoUnit.SECONDS);
    return String.format("%tT %s %s", time, event.getLevel(), text(event));
  }

  /** Formats the message and its root cause as one line. */
  private static String text(ILoggingEvent event) {
    String text = event.getFormattedMessage();
    IThrowableProxy thrown = event.getThrowableProxy();
    if (thrown != null) {
      while (thrown.getCause() != null) {
        thrown = thrown.getCause();
      }
      String cause = thrown.getMessage() == null ? thrown.getClassName() : thrown.getMessage();
      text = text.contains(cause) ? text : text + ": " + cause;
    }
    return text.replaceAll("\\s*[\\r\\n]+\\s*", " ");
  }
}
