package io.stillpoint.engine.backend;

import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;

/** Thrown when the {@link Bulkhead} of an instance is full. The request can be retried. */
public final class OverloadException extends ServiceException {
  private static final long serialVersionUID = 1L;

  OverloadException(String message) {
    super(ErrorType.SERVICE_UNAVAILABLE, message);
  }
}
