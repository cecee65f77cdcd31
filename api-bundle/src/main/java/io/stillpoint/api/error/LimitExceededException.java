package io.stillpoint.api.error;

/** Thrown without waiting when no permit or slot is free, or when a request is too large. */
public final class LimitExceededException extends StorageException {
  private static final long serialVersionUID = 1L;

  public LimitExceededException(String message) {
    this(message, null);
  }

  public LimitExceededException(String message, Throwable cause) {
    super(message, cause);
  }
}
