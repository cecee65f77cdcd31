package io.stillpoint.launcher.log;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.log.LogEntry;
import org.osgi.service.log.LogListener;
import org.osgi.service.log.LogReaderService;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards the OSGi Log Service to the server log. Declarative Services reports failed activations
 * there.
 */
public final class OsgiLog extends ServiceTracker<LogReaderService, LogReaderService>
    implements LogListener {
  /** Logger name prefix under which the Log Service records framework events. */
  private static final String EVENTS = "Events.";

  /** Matches the Declarative Services message for a component whose constructor threw. */
  private static final Pattern FAILED_COMPONENT =
      Pattern.compile(
          "bundle (\\S+?):\\S* \\(\\d+\\)\\s*\\[([^\\](]+)[^\\]]*\\] :"
              + " Error during instantiation of the implementation object");

  public OsgiLog(BundleContext context) {
    super(context, LogReaderService.class, null);
  }

  @Override
  public LogReaderService addingService(ServiceReference<LogReaderService> reference) {
    LogReaderService reader = super.addingService(reference);
    if (reader != null) {
      reader.addLogListener(this);
    }
    return reader;
  }

  @Override
  public void logged(LogEntry entry) {
    if (entry.getLoggerName().startsWith(EVENTS)) {
      // FrameworkLog already covers these.
      return;
    }
    String bundle = entry.getBundle() == null ? "osgi" : entry.getBundle().getSymbolicName();
    Logger log = LoggerFactory.getLogger(bundle == null ? "osgi" : bundle);
    String message = entry.getMessage();
    Throwable thrown = entry.getException();
    Matcher component = FAILED_COMPONENT.matcher(String.valueOf(message));
    if (thrown != null && component.matches()) {
      logActivationFailure(log, component, thrown);
      return;
    }
    switch (entry.getLogLevel()) {
      case AUDIT, ERROR -> log.error(message, thrown);
      case WARN -> log.warn(message, thrown);
      case INFO -> log.info(message, thrown);
      default -> log.debug(message, thrown);
    }
  }

  /**
   * Logs a one-line error with advice, then the stack trace at INFO so that it stays off the
   * terminal.
   */
  private static void logActivationFailure(Logger log, Matcher component, Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    boolean badConfiguration = cause instanceof IllegalArgumentException;
    log.error(
        "The component {} of the bundle {} failed to start: {}. Next step: {}.",
        component.group(2),
        component.group(1),
        badConfiguration ? cause.getMessage() : cause,
        badConfiguration
            ? "correct its settings, which are reloaded automatically"
            : "fix the cause, then update the bundle or restart the server; the stack trace "
                + "is in the log");
    log.info("Stack trace:", thrown);
  }
}
