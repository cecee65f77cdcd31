package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a change may have been applied or may still be, for example after losing the
 * connection during a commit. Only idempotent calls may be retried.
 */
public final class OutcomeUnknownException extends StorageException {
  private static final long serialVersionUID = 1L;

  public OutcomeUnknownException(String message) {
    this(message, null);
  }

  public OutcomeUnknownException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
