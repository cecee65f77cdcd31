package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call was not applied and never will be, so that retrying is safe. Typical causes
 * are an unavailable or busy database and a deadline that expired before the call started. If a
 * table's data is damaged until an operator repairs it, the cause is an {@link InternalException}.
 */
public final class TransientException extends StorageException {
  private static final long serialVersionUID = 1L;

  public TransientException(String message) {
    this(message, null);
  }

  public TransientException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
