package io.stillpoint.protocol.expression;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;

/** The 503 error of a request whose deadline passed before its items had been evaluated. */
public final class EvaluationTimeoutException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private EvaluationTimeoutException() {
    super(
        ErrorType.SERVICE_UNAVAILABLE,
        "The request timed out before its items had been evaluated, and was not applied. Send it"
            + " again. If it keeps timing out, use shorter expressions or fewer items at once.");
  }

  /** Throws this exception if the deadline has passed. */
  public static void check(Deadline deadline) {
    if (deadline.hasPassed()) {
      throw new EvaluationTimeoutException();
    }
  }
}
