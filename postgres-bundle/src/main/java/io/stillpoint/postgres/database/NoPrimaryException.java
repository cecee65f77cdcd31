package io.stillpoint.postgres.database;

import java.sql.SQLException;

/**
 * Signals that the hosts that answer include no primary that may be used. The message tells the
 * operator why, and what to do.
 */
final class NoPrimaryException extends SQLException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception.
   *
   * @param findingAndRemedy the rest of a sentence about the database
   */
  NoPrimaryException(Address address, String findingAndRemedy) {
    super("The " + address.location() + " " + findingAndRemedy + ".", SqlErrors.CONNECTION_FAILURE);
  }
}
