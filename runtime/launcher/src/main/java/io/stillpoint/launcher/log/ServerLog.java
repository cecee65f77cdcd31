package io.stillpoint.launcher.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.Encoder;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures logging. INFO and above go to {@code log/stillpoint.log}, which is archived daily and
 * at 10 MiB. Warnings also go to the terminal. The setup is programmatic because parsing a Logback
 * file slows startup.
 */
public final class ServerLog {
  private static final int ARCHIVE_DAYS = 90;
  private static final int ARCHIVE_MIB = 100;

  /**
   * HikariCP warns about every dead connection and recommends a setting that operators cannot
   * change. The instance already reports the outage.
   */
  private static final String HIKARI_POOL_LOGGER = "com.zaxxer.hikari.pool.PoolBase";

  /**
   * At INFO, the MongoDB driver logs all its settings and a stack trace for every connection
   * attempt.
   */
  private static final String MONGODB_DRIVER_LOGGER = "org.mongodb.driver";

  /**
   * The Cassandra driver warns on every connection attempt. The instance reports outages itself.
   */
  private static final String CASSANDRA_DRIVER_LOGGER = "com.datastax";

  private final Path folder;
  private final LoggerContext context;
  private final TerminalAppender terminal;

  private ServerLog(Path folder, LoggerContext context, TerminalAppender terminal) {
    this.folder = folder;
    this.context = context;
    this.terminal = terminal;
  }

  /**
   * Reconfigures all loggers of the process.
   *
   * @param folder the existing {@code log/} folder
   * @param screen receives the warnings
   * @param json whether to write every event as a JSON line, both to the file and to the terminal
   */
  public static ServerLog start(Path folder, Terminal screen, boolean json) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    // Only a started context closes its files, and waits for their compression, when it stops.
    context.start();
    context.addTurboFilter(new RateLimitFilter(System::nanoTime));
    Encoder<ILoggingEvent> encoder = json ? jsonEncoder() : textEncoder();
    encoder.setContext(context);
    encoder.start();
    TerminalAppender terminal = new TerminalAppender(screen, json ? encoder : null);
    terminal.setContext(context);
    terminal.start();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.INFO);
    root.addAppender(terminal);
    root.addAppender(
        LogFiles.open(context, folder.resolve("stillpoint"), encoder, ARCHIVE_DAYS, ARCHIVE_MIB));
    context.getLogger(HIKARI_POOL_LOGGER).setLevel(Level.ERROR);
    context.getLogger(MONGODB_DRIVER_LOGGER).setLevel(Level.WARN);
    context.getLogger(CASSANDRA_DRIVER_LOGGER).setLevel(Level.ERROR);
    return new ServerLog(folder, context, terminal);
  }

  private static Encoder<ILoggingEvent> jsonEncoder() {
    JsonEncoder encoder = new JsonEncoder();
    encoder.setWithFormattedMessage(true);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithContext(false);
    encoder.setWithMDC(false);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    return encoder;
  }

  private static Encoder<ILoggingEvent> textEncoder() {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{36}: %msg%n");
    return encoder;
  }

  /**
   * Starts writing the audit trail to its own files.
   *
   * @param settings the contents of {@code etc/stillpoint.cfg}
   */
  public void startAudit(Map<String, String> settings) {
    ch.qos.logback.classic.Logger logger = context.getLogger(AuditEvent.LOGGER);
    AuditAppender appender = new AuditAppender(logger, terminal, folder, settings);
    appender.start();
    logger.addAppender(appender);
    logger.setAdditive(false);
    Actor server = new Actor("server", System.getProperty("user.name"), "");
    new AuditEvent(server, "start", "", AuditEvent.Result.STARTED).record();
  }

  public Path file() {
    return folder.resolve("stillpoint.log");
  }

  /** Starts printing warnings on the terminal, beginning with those buffered during startup. */
  public void openTerminal() {
    terminal.open();
  }

  /** Returns the first logged error as one line. It is often the root cause of a failed startup. */
  public Optional<String> firstError() {
    return Optional.ofNullable(terminal.firstError());
  }

  /** Closes the log file. Later messages are discarded. */
  public void stop() {
    // The last summaries go to the terminal too, so the audit trail must stop first.
    context.getLogger(AuditEvent.LOGGER).detachAndStopAllAppenders();
    context.stop();
  }
}
