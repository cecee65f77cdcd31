package io.stillpoint.protocol.error;

import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.DamagedEntryException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a client may read about a failure. Thread-safe.
 *
 * <p>The message of an exception is written for the operator. It often comes from a database driver
 * or the file system, and names hosts, schemas and paths. No filter could recognize all of those,
 * so clients get only text that was written for them, and otherwise just the name of the instance
 * that an {@link InstanceFailure} records.
 */
public final class ClientMessages {
  /** Ends a message that leaves out details which only operators may read. */
  public static final String SEE_LOG = "See the server log.";

  private static final Logger LOG = LoggerFactory.getLogger(ClientMessages.class);
  private static final String UNAVAILABLE = " is unavailable or busy.";

  /** An outage fails every request in the same way, so each cause is logged once per interval. */
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_LOGGED_PER_INTERVAL = 20;
  private static final Set<String> LOGGED = new HashSet<>();
  private static long intervalStart = System.nanoTime();

  private ClientMessages() {}

  /** Implemented by an exception that has a message for clients. */
  public interface Source {
    /** Returns a message without hosts, schemas or paths of the server. */
    String clientMessage();
  }

  /** Creates a retryable failure whose message clients may read. */
  public static TransientException retryable(String message) {
    return new TransientException(
        message, new ServiceException(ErrorType.SERVICE_UNAVAILABLE, message));
  }

  /** Returns the message for a client, and logs the full message if that differs. */
  public static String of(Throwable failure) {
    String message = summarize(failure);
    if (message.equals(failure.getMessage())) {
      return message;
    }
    if (isNew(String.valueOf(failure.getMessage()))) {
      LOG.warn("A client was told \"{}\" Cause: {}", message, failure.getMessage());
    }
    return message + " " + SEE_LOG;
  }

  /** Returns what a client may read about a failure, without logging anything. */
  public static String summarize(Throwable failure) {
    if (failure instanceof Source source) {
      return source.clientMessage();
    }
    // The storage contract reserves these for messages about the request itself.
    if (failure instanceof LimitExceededException
        || failure instanceof UnsupportedException
        || failure instanceof TableInUseException) {
      return Throwables.message(failure);
    }
    if (failure.getCause() instanceof Source source) {
      return source.clientMessage();
    }
    if (failure instanceof DamagedEntryException) {
      return "Stored data that the request needs is damaged; see the health check 'checksums'.";
    }
    if (failure instanceof SnapshotExpiredException) {
      return "The snapshot of the table was closed or has expired.";
    }
    if (!(failure instanceof StorageException)) {
      return "Internal server error.";
    }
    String subject =
        InstanceFailure.instanceOf(failure).map(ClientMessages::named).orElse("A backend instance");
    return subject + (failure instanceof TransientException ? UNAVAILABLE : " failed.");
  }

  /** Returns what a client is told about a temporary failure of an instance. */
  public static String unavailable(String instance) {
    return named(instance) + UNAVAILABLE;
  }

  private static String named(String instance) {
    return "The backend instance '" + instance + "'";
  }

  private static synchronized boolean isNew(String cause) {
    if (System.nanoTime() - intervalStart > LOG_INTERVAL_NANOS) {
      intervalStart = System.nanoTime();
      LOGGED.clear();
    }
    return LOGGED.size() < MAX_LOGGED_PER_INTERVAL && LOGGED.add(cause);
  }
}
