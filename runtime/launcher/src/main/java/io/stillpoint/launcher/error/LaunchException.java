package io.stillpoint.launcher.error;

/**
 * Ends the launcher with a one-line message and an exit status. This is an expected outcome, so
 * there is no stack trace.
 */
public class LaunchException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitStatus status;

  public LaunchException(ExitStatus status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public ExitStatus status() {
    return status;
  }

  /** Creates the error for a start that a shutdown has overtaken. */
  public static LaunchException stoppedEarly() {
    return new LaunchException(ExitStatus.FAILED, "stopped before it was ready");
  }

  /** Creates the error for an invalid command line. */
  public static LaunchException usage(String problem) {
    return new LaunchException(ExitStatus.USAGE, problem + " See --help for usage.");
  }
}
