package io.stillpoint.console.command;

import io.stillpoint.server.audit.AuditEvent;

/**
 * Reports an expected command failure. The shell prints the message unchanged, so it should say
 * what to do next. The exception has no stack trace because it does not indicate a defect.
 */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The exit status of a command that failed. */
  public static final int FAILED = 1;

  /** The exit status of an invalid command line. */
  public static final int USAGE = 2;

  private final int status;
  private final String output;
  private final AuditEvent.Result auditResult;

  private CommandException(
      int status, String output, String message, AuditEvent.Result auditResult) {
    super(message, null, false, false);
    this.status = status;
    this.output = output;
    this.auditResult = auditResult;
  }

  /** Creates the exception for a command that failed. */
  public static CommandException failed(String message) {
    return new CommandException(FAILED, "", message, AuditEvent.Result.FAILED);
  }

  /**
   * Creates a failure that also has a result to print, such as a health report with a failed check.
   */
  public static CommandException failedWithOutput(String output, String message) {
    return new CommandException(FAILED, output, message, AuditEvent.Result.FAILED);
  }

  /** Like {@link #failedWithOutput}, for a command whose job an operator canceled. */
  public static CommandException canceled(String output, String message) {
    return new CommandException(FAILED, output, message, AuditEvent.Result.CANCELED);
  }

  /** Creates the exception for an invalid command line. */
  public static CommandException usageError(String problem) {
    return new CommandException(USAGE, "", problem, AuditEvent.Result.FAILED);
  }

  /** Returns the client's exit status. */
  public int status() {
    return status;
  }

  /** Returns the text to print on standard output before the error message; may be empty. */
  public String output() {
    return output;
  }

  AuditEvent.Result auditResult() {
    return auditResult;
  }
}
