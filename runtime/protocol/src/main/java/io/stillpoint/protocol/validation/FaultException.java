package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;

/**
 * A ValidationException for a {@link Fault}. Its message is the older layer's. An operation of the
 * newer layer replaces it, in {@link NewerLayer#validate}.
 */
public final class FaultException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private final transient Fault fault;

  public FaultException(Fault fault) {
    super(ErrorType.VALIDATION, OlderLayer.describe(fault));
    this.fault = fault;
  }

  public Fault fault() {
    return fault;
  }
}
