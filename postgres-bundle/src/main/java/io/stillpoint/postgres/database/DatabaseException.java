package io.stillpoint.postgres.database;

import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Signals that a database is unreachable or unusable. The message is shown to operators. */
public sealed class DatabaseException extends Exception permits OutdatedSchemaException {
  private static final long serialVersionUID = 1L;

  private final boolean unavailable;

  /**
   * Creates an exception.
   *
   * @param unavailable true if the database is temporarily unreachable; false if an operator must
   *     fix it or the configuration
   * @param cause the cause, or null
   */
  public DatabaseException(String message, boolean unavailable, @Nullable Throwable cause) {
    super(Objects.requireNonNull(message, "message"), cause);
    this.unavailable = unavailable;
  }

  public boolean isUnavailable() {
    return unavailable;
  }

  /** Returns whether the database is reachable but no longer has Stillpoint's schema. */
  public boolean isSchemaMissing() {
    return getCause() instanceof SQLException cause && SqlErrors.isUndefinedRelation(cause);
  }
}
