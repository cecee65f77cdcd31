package io.stillpoint.plugins.jar;

/**
 * Thrown when a jar or a bundle change fails a check. The message is meant for the operator. This
 * is an expected outcome, so there is no stack trace.
 */
public final class RejectedJarException extends Exception {
  private static final long serialVersionUID = 1L;

  public RejectedJarException(String message) {
    super(message, null, false, false);
  }
}
