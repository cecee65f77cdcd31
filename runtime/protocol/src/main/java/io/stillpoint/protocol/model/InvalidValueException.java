package io.stillpoint.protocol.model;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;

/**
 * Signals an invalid attribute value. For some parameters DynamoDB adds context to the message,
 * such as the placeholder's name; a standalone message never receives that context.
 */
final class InvalidValueException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private final boolean standalone;

  private InvalidValueException(String message, boolean standalone) {
    super(ErrorType.VALIDATION, message);
    this.standalone = standalone;
  }

  InvalidValueException(String message) {
    this(message, false);
  }

  /** Creates an exception with the message of {@link #invalidParameter}. */
  static InvalidValueException of(String detail) {
    return new InvalidValueException(Throwables.message(invalidParameter(detail)));
  }

  /** Creates an exception whose message {@link #withContext} leaves unchanged. */
  static InvalidValueException standalone(String message) {
    return new InvalidValueException(message, true);
  }

  ServiceException withContext(String prefix, String suffix) {
    return standalone ? this : ServiceException.validation(prefix + getMessage() + suffix);
  }
}
