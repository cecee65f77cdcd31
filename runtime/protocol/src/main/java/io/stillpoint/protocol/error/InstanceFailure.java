package io.stillpoint.protocol.error;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.DamagedEntryException;
import java.util.Optional;

/**
 * Records which backend instance a failed call went to, so that a client can be told its name.
 *
 * <p>The SPI's exceptions have no field for the instance. The engine therefore inserts this class
 * into the chain of causes, where {@link ClientMessages} finds it. It is never thrown itself.
 */
public final class InstanceFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final String instance;

  private InstanceFailure(String instance, StorageException original) {
    super("A call to the backend instance '" + instance + "' failed", original, false, false);
    this.instance = instance;
  }

  /**
   * Returns an exception of the same type that carries the instance. The message of a transient
   * failure then names it too, for operators. Returns {@code failure} itself if it concerns the
   * request or a table rather than the instance.
   */
  public static StorageException attribute(String instance, StorageException failure) {
    String message = Throwables.message(failure);
    return switch (failure) {
      case TransientException _ ->
          new TransientException(
              withName(instance, message), new InstanceFailure(instance, failure));
      case OutcomeUnknownException _ ->
          new OutcomeUnknownException(message, new InstanceFailure(instance, failure));
      case InternalException _ when !(failure instanceof DamagedEntryException) ->
          new InternalException(message, new InstanceFailure(instance, failure));
      default -> failure;
    };
  }

  /** Most backends name their instance themselves, and an operator need not read it twice. */
  private static String withName(String instance, String message) {
    String quoted = "'" + instance + "'";
    return message.contains(quoted) ? message : "Instance " + quoted + ": " + message;
  }

  /** Returns the instance to which a failure or one of its causes was attributed. */
  static Optional<String> instanceOf(Throwable failure) {
    // The engine wraps a backend's failure only in other storage exceptions.
    Throwable cause = failure;
    while (cause instanceof StorageException) {
      cause = cause.getCause();
    }
    return cause instanceof InstanceFailure named ? Optional.of(named.instance) : Optional.empty();
  }
}
