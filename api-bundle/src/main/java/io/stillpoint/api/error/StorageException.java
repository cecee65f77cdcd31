package io.stillpoint.api.error;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all errors that a backend may throw. It is sealed so that the engine can map
 * each one to a DynamoDB error; adding a subclass requires a new contract version (VEND-3).
 *
 * <p>Operators read the messages. Name the table, the instance and the remedy, and never include a
 * secret. Clients also read the messages of {@link LimitExceededException}, {@link
 * UnsupportedException} and {@link TableInUseException}, so those must not name a host, schema or
 * path. The cause may be null.
 */
public abstract sealed class StorageException extends RuntimeException
    permits TableNotFoundException,
        TableInUseException,
        StaleRevisionException,
        LimitExceededException,
        SnapshotExpiredException,
        UnsupportedException,
        TransientException,
        OutcomeUnknownException,
        InternalException {
  private static final long serialVersionUID = 1L;

  protected StorageException(String message, @Nullable Throwable cause) {
    super(Objects.requireNonNull(message, "message"), cause);
  }

  /** Creates an exception without a stack trace. */
  StorageException(String message) {
    super(Objects.requireNonNull(message, "message"), null, true, false);
  }
}
