package io.stillpoint.api.error;

/** Thrown when a table name is taken or the table's state forbids the call. Nothing was changed. */
public final class TableInUseException extends StorageException {
  private static final long serialVersionUID = 1L;

  public TableInUseException(String message) {
    this(message, null);
  }

  public TableInUseException(String message, Throwable cause) {
    super(message, cause);
  }
}
