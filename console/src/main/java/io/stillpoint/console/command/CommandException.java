package io.stillpoint.console.command;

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

  private CommandException(int status, String output, String message) {
    super(message, null, false, false);
    this.status = status;
    this.output = output;
  }

  /** Creates the exception for a command that failed. */
  public static CommandException failed(String message) {
    return new CommandException(FAILED, "", message);
  }

  /**
   * Creates a failure that also has a result to print, such as a health report with a failed check.
   */
  public static CommandException failedWithOutput(String output, String message) {
    return new CommandException(FAILED, output, message);
  }

  /** Creates the exception for an invalid command line. */
  public static CommandException usageError(String problem) {
    return new CommandException(USAGE, "", problem);
  }

  /** Returns the client's exit status. */
  public int status() {
    return status;
  }

  /** Returns the text to print on standard output before the error message; may be empty. */
  public String output() {
    return output;
  }
}
