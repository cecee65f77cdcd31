package io.stillpoint.simulator.kernel;

import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * Writes a server's log to the trace. An error with an exception fails the run, because that is how
 * the server reports its own defects.
 */
final class TraceLogger extends LegacyAbstractLogger {
  TraceLogger(String name) {
    this.name = name;
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
    Kernel kernel = Kernel.current();
    Trace.Level detail = level == Level.DEBUG ? Trace.Level.DEBUG : Trace.Level.LOGS;
    kernel.log(
        detail,
        () ->
            level
                + " "
                + name
                + ": "
                + MessageFormatter.basicArrayFormat(pattern, arguments)
                + (cause == null ? "" : " " + cause));
    if (level == Level.ERROR && cause != null) {
      kernel.fail(
          new IllegalStateException(MessageFormatter.basicArrayFormat(pattern, arguments), cause));
    }
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return null;
  }

  @Override
  public boolean isTraceEnabled() {
    return false;
  }

  @Override
  public boolean isDebugEnabled() {
    return true;
  }

  @Override
  public boolean isInfoEnabled() {
    return true;
  }

  @Override
  public boolean isWarnEnabled() {
    return true;
  }

  @Override
  public boolean isErrorEnabled() {
    return true;
  }
}
