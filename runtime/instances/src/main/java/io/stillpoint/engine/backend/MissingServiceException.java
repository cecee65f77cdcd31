package io.stillpoint.engine.backend;

/** Thrown when an instance does not provide an optional service, such as snapshots. */
public final class MissingServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MissingServiceException(String message) {
    super(message);
  }
}
