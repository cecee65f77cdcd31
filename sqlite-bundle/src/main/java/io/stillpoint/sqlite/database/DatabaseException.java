package io.stillpoint.sqlite.database;

import io.stillpoint.api.backend.Objection;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when a database cannot be opened. The message is written for the operator. */
public final class DatabaseException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean permanent;
  private transient @Nullable Objection objection;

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

  /** Creates a permanent failure that an operator can overrule. */
  public DatabaseException(String message, Objection objection) {
    this(message, true, null);
    this.objection = objection;
  }

  public Optional<Objection> objection() {
    return Optional.ofNullable(objection);
  }

  public boolean isPermanent() {
    return permanent;
  }
}
