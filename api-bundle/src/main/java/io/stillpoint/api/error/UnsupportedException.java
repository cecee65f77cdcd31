package io.stillpoint.api.error;

/** Thrown before any lookup when the backend lacks a feature. The message must name the backend. */
public final class UnsupportedException extends StorageException {
  private static final long serialVersionUID = 1L;

  public UnsupportedException(String message) {
    this(message, null);
  }

  public UnsupportedException(String message, Throwable cause) {
    super(message, cause);
  }
}
