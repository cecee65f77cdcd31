package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown when a table name is taken or the table's state forbids the call. Nothing was changed. */
public final class TableInUseException extends StorageException {
  private static final long serialVersionUID = 1L;

  public TableInUseException(String message) {
    this(message, null);
  }

  public TableInUseException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
