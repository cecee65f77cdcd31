package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown for corrupt stored data or a defect in the backend. Nothing was changed. */
public non-sealed class InternalException extends StorageException {
  private static final long serialVersionUID = 1L;

  public InternalException(String message) {
    this(message, null);
  }

  public InternalException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
