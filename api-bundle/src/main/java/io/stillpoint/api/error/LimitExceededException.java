package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown without waiting when no permit or slot is free, or when a request is too large. */
public final class LimitExceededException extends StorageException {
  private static final long serialVersionUID = 1L;

  public LimitExceededException(String message) {
    this(message, null);
  }

  public LimitExceededException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
