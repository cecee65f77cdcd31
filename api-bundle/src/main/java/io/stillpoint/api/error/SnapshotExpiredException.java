package io.stillpoint.api.error;

/** Thrown when a snapshot ends before it was fully read. The caller may open a new one. */
public final class SnapshotExpiredException extends StorageException {
  private static final long serialVersionUID = 1L;

  public SnapshotExpiredException(String message) {
    this(message, null);
  }

  public SnapshotExpiredException(String message, Throwable cause) {
    super(message, cause);
  }
}
