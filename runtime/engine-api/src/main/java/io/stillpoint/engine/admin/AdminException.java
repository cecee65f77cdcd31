package io.stillpoint.engine.admin;

import java.util.Objects;

/**
 * Reports that an administrative operation was rejected or failed. The message is shown to the
 * operator, so it names the table or instance and says what to do next. The exception has no stack
 * trace because it does not indicate a defect.
 */
public sealed class AdminException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public AdminException(String message) {
    super(Objects.requireNonNull(message, "message"), null, false, false);
  }

  /** Creates the exception for a table that does not exist. */
  public static AdminException tableNotFound(String account, String table) {
    return new AdminException(
        "Table '"
            + table
            + "' does not exist in account "
            + account
            + ". Run table:list to see all tables.");
  }

  /** Reports that an operation ended early because an operator canceled it. */
  public static final class Canceled extends AdminException {
    private static final long serialVersionUID = 1L;

    public Canceled(String message) {
      super(message);
    }
  }
}
