package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.error.ServiceException;
import java.util.Map;
import java.util.SortedMap;

/** Signals that actions failed their conditions or produced invalid items. Nothing was written. */
final class ActionsFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient SortedMap<Integer, ServiceException> errors;

  ActionsFailedException(SortedMap<Integer, ServiceException> errors) {
    super("rejected", null, false, false);
    this.errors = errors;
  }

  /** Returns the error of each failed action, by its position in the request. */
  Map<Integer, ServiceException> errors() {
    return errors;
  }

  ServiceException first() {
    return requireNonNull(errors.get(errors.firstKey()));
  }
}
