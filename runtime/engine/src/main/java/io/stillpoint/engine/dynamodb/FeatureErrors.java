package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.request.FeatureException;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;

/** Converts the failures of features, such as backups, to API errors. */
public final class FeatureErrors {
  private FeatureErrors() {}

  /** Returns the API error, which keeps the messages for operators and clients apart. */
  public static ServiceException toError(FeatureException failure) {
    ErrorType type = failure.isRetryable() ? ErrorType.SERVICE_UNAVAILABLE : ErrorType.VALIDATION;
    return new ServiceException(type, Throwables.message(failure), failure.clientMessage());
  }
}
