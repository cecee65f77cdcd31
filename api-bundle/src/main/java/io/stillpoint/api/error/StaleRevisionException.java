package io.stillpoint.api.error;

/** Thrown when a table or row is not at the expected revision. Nothing was changed. */
public final class StaleRevisionException extends StorageException {
  private static final long serialVersionUID = 1L;

  /** Returns the current revision, or 0 if the table or row does not exist. */
  private final long currentRevision;

  public StaleRevisionException(String message, long currentRevision) {
    // This outcome is routine, so it has no stack trace.
    super(message);
    this.currentRevision = currentRevision;
  }

  public long currentRevision() {
    return currentRevision;
  }
}
