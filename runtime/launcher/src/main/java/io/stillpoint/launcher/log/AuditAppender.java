package io.stillpoint.launcher.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.status.Status;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.Setting;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Writes {@link AuditEvent}s as JSON lines, and summarizes floods (OPS-10). Thread safe. */
final class AuditAppender extends AppenderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();
  private static final long SUMMARY_INTERVAL_SECONDS = 60;
  private static final int MAX_FLOOD_VALUE_LENGTH = 512;

  /** Even a viewer can repeat these without end. */
  private static final Set<String> SESSION_ACTIONS = Set.of("sign-in", "sign-out");

  private final Logger logger;
  private final Appender<ILoggingEvent> terminal;
  private final Appender<ILoggingEvent> changes;
  private final Appender<ILoggingEvent> data;

  /** Only the audit files use this context, so each failure that it reports is theirs. */
  private final ContextBase fileContext = new ContextBase();

  /**
   * By verified user, or "" for all others, so that a flood cannot hide what another user tried.
   */
  private final Map<String, FloodFilter> filters = new LinkedHashMap<>();

  /** Opens the files in a folder. Their archives are limited as the settings say. */
  AuditAppender(
      Logger logger, Appender<ILoggingEvent> terminal, Path folder, Map<String, String> settings) {
    this.logger = logger;
    this.terminal = terminal;
    setContext(logger.getLoggerContext());
    fileContext.getStatusManager().add(AuditAppender::reportFailure);
    changes = open(folder.resolve("audit"), settings);
    data = open(folder.resolve("audit-data"), settings);
    Future<?> _ =
        context
            .getScheduledExecutorService()
            .scheduleAtFixedRate(
                this::summarize,
                SUMMARY_INTERVAL_SECONDS,
                SUMMARY_INTERVAL_SECONDS,
                TimeUnit.SECONDS);
  }

  /** Logback keeps its own failures, such as a full disk, to itself. */
  private static void reportFailure(Status status) {
    if (status.getLevel() == Status.ERROR) {
      LoggerFactory.getLogger(AuditAppender.class)
          .error("Audit records are being lost: {}", status.getMessage(), status.getThrowable());
    }
  }

  private Appender<ILoggingEvent> open(Path name, Map<String, String> settings) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%msg%n");
    encoder.start();
    int days = limit(settings, ServerKeys.AUDIT_RETENTION_DAYS);
    return LogFiles.open(
        fileContext, name, encoder, days, limit(settings, ServerKeys.AUDIT_RETENTION_MIB));
  }

  /** The engine reports an invalid value. Until it is corrected, keep too much, not too little. */
  private static int limit(Map<String, String> settings, Setting<Integer> setting) {
    try {
      return ServerKeys.SCHEMA.read(settings).get(setting);
    } catch (IllegalArgumentException e) {
      return ServerKeys.MAX_AUDIT_RETENTION;
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    Map<String, String> fields = new LinkedHashMap<>();
    Object[] arguments = event.getArgumentArray();
    if (arguments != null && arguments.length == 1 && arguments[0] instanceof Map<?, ?> map) {
      map.forEach((name, value) -> fields.put(name.toString(), value.toString()));
    } else {
      fields.put("detail", event.getFormattedMessage());
    }
    if (event.getLoggerName().equals(AuditEvent.DATA_LOGGER)) {
      data.doAppend(line(fields));
    } else if (!mayFlood(fields) || admit(fields)) {
      write(fields);
    }
  }

  /** Whatever may have changed something always gets its own line. */
  private static boolean mayFlood(Map<String, String> fields) {
    return AuditEvent.Result.DENIED.isIn(fields)
        || "InvalidRequest".equals(fields.get("error"))
        || SESSION_ACTIONS.contains(fields.getOrDefault("action", ""))
        || (AuditEvent.Result.FAILED.isIn(fields) && "api".equals(fields.get("source")));
  }

  /** Also shortens the values, so that a flood is slow to displace older archives. */
  private boolean admit(Map<String, String> fields) {
    fields.replaceAll((name, value) -> AuditEvent.cut(value, MAX_FLOOD_VALUE_LENGTH));
    return filters
        .computeIfAbsent(
            FloodFilter.groupOf(fields.getOrDefault("user", "")), user -> new FloodFilter())
        .admit(fields);
  }

  private synchronized void summarize() {
    filters.values().forEach(filter -> filter.summaries().forEach(this::write));
    filters.clear();
  }

  private void write(Map<String, ?> fields) {
    ILoggingEvent line = line(fields);
    changes.doAppend(line);
    terminal.doAppend(line);
  }

  private ILoggingEvent line(Map<String, ?> fields) {
    StringBuilder json = new StringBuilder("{\"time\":\"" + TIME.format(Instant.now()) + '"');
    fields.forEach((name, value) ->
        json.append(',')
            .append(quote(name))
            .append(':')
            .append(value instanceof String text ? quote(text) : value));
    return new LoggingEvent(Logger.FQCN, logger, Level.INFO, json + "}", null, null);
  }

  /** Leaves only printable ASCII, so that no value can end a line or control a terminal. */
  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\') {
        quoted.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  @Override
  public synchronized void stop() {
    summarize();
    super.stop();
    changes.stop();
    data.stop();
    fileContext.stop();
  }
}
