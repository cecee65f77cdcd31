package io.stillpoint.engine.request;

import org.jspecify.annotations.Nullable;

/**
 * A failure of a feature that runs inside the engine. Only operators read {@link #getMessage}, so
 * it may name hosts and paths.
 */
public abstract class FeatureException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  protected FeatureException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Returns a message without hosts or paths of the server. */
  public abstract String clientMessage();

  /**
   * Returns whether the failure may end without an operator, as a network outage does. A client
   * then gets status 503, and otherwise a {@code ValidationException}.
   */
  public abstract boolean isRetryable();
}
