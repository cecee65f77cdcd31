package io.stillpoint.sqlite.database;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Thrown when a database cannot be opened. The message is written for the operator. */
public final class DatabaseException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean permanent;

  /**
   * Creates the exception.
   *
   * @param permanent whether retrying is pointless until the operator intervenes
   * @param cause may be null
   */
  public DatabaseException(String message, boolean permanent, @Nullable Throwable cause) {
    super(Objects.requireNonNull(message, "message"), cause);
    this.permanent = permanent;
  }

  public boolean isPermanent() {
    return permanent;
  }
}
