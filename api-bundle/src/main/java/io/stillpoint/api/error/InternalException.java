package io.stillpoint.api.error;

/** Thrown for corrupt stored data or a defect in the backend. Nothing was changed. */
public final class InternalException extends StorageException {
  private static final long serialVersionUID = 1L;

  public InternalException(String message) {
    this(message, null);
  }

  public InternalException(String message, Throwable cause) {
    super(message, cause);
  }
}
