package io.stillpoint.engine.store;

/** Reports a failing store or unusable files. The message is written for the user. */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final boolean retryable;

  /** Creates a failure that a retry will not fix. */
  public BackupException(String message) {
    this(message, false, null);
  }

  /** Creates a failure. The cause may be null. */
  public BackupException(String message, boolean retryable, Throwable cause) {
    super(message, cause);
    this.retryable = retryable;
  }

  /** Returns whether the failure may end without an operator, as a network outage does. */
  public boolean isRetryable() {
    return retryable;
  }
}
