package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown before any lookup when the backend lacks a feature. The message must name the backend. */
public final class UnsupportedException extends StorageException {
  private static final long serialVersionUID = 1L;

  public UnsupportedException(String message) {
    this(message, null);
  }

  public UnsupportedException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
