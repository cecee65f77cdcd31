package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;

/**
 * Signals an empty key value. In a transaction, DynamoDB was observed to reject the whole request
 * for this error, whereas other errors in an item become the cancellation reason of one action.
 */
public final class EmptyKeyException extends ServiceException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with DynamoDB's message. */
  public EmptyKeyException(String message) {
    super(ErrorType.VALIDATION, message);
  }
}
