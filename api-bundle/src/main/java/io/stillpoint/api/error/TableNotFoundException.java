package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown when the instance has no such table. Nothing was changed. */
public final class TableNotFoundException extends StorageException {
  private static final long serialVersionUID = 1L;

  public TableNotFoundException(String message) {
    this(message, null);
  }

  public TableNotFoundException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
