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

  private final Kind kind;

  /** Decides for which parameters the message receives context. */
  enum Kind {
    /** For all that have one. */
    GENERAL,
    /** For all but ExclusiveStartKey. */
    NUMBER_OR_DUPLICATE,
    /** For none. */
    STANDALONE
  }

  private InvalidValueException(String message, Kind kind) {
    super(ErrorType.VALIDATION, message);
    this.kind = kind;
  }

  InvalidValueException(String message) {
    this(message, Kind.GENERAL);
  }

  /** Creates an exception with the message of {@link #invalidParameter}. */
  static InvalidValueException of(String detail) {
    return new InvalidValueException(prefixed(detail));
  }

  /** Creates an exception whose message {@link #withContext} leaves unchanged. */
  static InvalidValueException standalone(String message) {
    return new InvalidValueException(message, Kind.STANDALONE);
  }

  /** Creates an exception about a number, a number set, or a duplicate in any set. */
  static InvalidValueException ofNumberOrDuplicate(String message) {
    return new InvalidValueException(message, Kind.NUMBER_OR_DUPLICATE);
  }

  /** Returns the message of {@link #invalidParameter}. */
  static String prefixed(String detail) {
    return Throwables.message(invalidParameter(detail));
  }

  Kind kind() {
    return kind;
  }

  ServiceException withContext(String prefix, String suffix) {
    return kind == Kind.STANDALONE
        ? this
        : ServiceException.validation(prefix + getMessage() + suffix);
  }
}
