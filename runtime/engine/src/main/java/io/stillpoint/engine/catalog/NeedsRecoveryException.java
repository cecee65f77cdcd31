package io.stillpoint.engine.catalog;

import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;

/** Reports that a table's instance contradicts the name registry. Clients receive a 503. */
public final class NeedsRecoveryException extends ServiceException {
  private static final long serialVersionUID = 1L;

  public NeedsRecoveryException(TableRegistration table) {
    super(
        ErrorType.SERVICE_UNAVAILABLE,
        "Table '"
            + table.name()
            + "' needs recovery: its copy on '"
            + table.instance()
            + "' is missing or outdated. Run recover in the server's shell.");
  }
}
