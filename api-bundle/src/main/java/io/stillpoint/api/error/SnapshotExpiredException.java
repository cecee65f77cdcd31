package io.stillpoint.api.error;

import org.jspecify.annotations.Nullable;

/** Thrown when a snapshot ends before it was fully read. The caller may open a new one. */
public final class SnapshotExpiredException extends StorageException {
  private static final long serialVersionUID = 1L;

  public SnapshotExpiredException(String message) {
    this(message, null);
  }

  public SnapshotExpiredException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
