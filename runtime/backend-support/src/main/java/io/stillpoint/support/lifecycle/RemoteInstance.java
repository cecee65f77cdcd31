package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.config.InstanceSettings;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Base class for an instance whose database is a separate server. The driver recovers from short
 * outages itself, so the background thread only reports them.
 *
 * @param <S> the session: the connected driver and the objects that live as long as it does
 */
public abstract class RemoteInstance<S> extends ReconnectingInstance<S> {
  /** The interval between health checks. */
  protected static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The length of an outage after which the session is replaced. A driver remembers the identity of
   * its cluster, such as an election term, and could reject a restored cluster forever.
   */
  private static final Duration RECONNECT_AFTER = Duration.ofSeconds(30);

  protected RemoteInstance(InstanceSettings settings, StatusListener listener) {
    super(settings, listener, BACKOFF);
  }

  /**
   * Stops work that belongs to no open session, such as a connection attempt. Runs on the thread
   * that closes the instance, after the session is aborted.
   */
  protected abstract void onClose();

  /**
   * Checks the database and reports outages until the instance closes. Call from {@link
   * #runSession}, after reporting SERVING.
   *
   * @param poll checks the database within a bounded time, and throws {@link StorageException} on
   *     failure
   * @param isOutage tests whether the driver can recover from a failure
   * @param explain describes a failure to the operator
   * @throws StorageException on any failure other than a short outage. The caller should end the
   *     session, so that the next one reads the password again.
   */
  protected final void reportOutages(
      Runnable poll,
      Predicate<StorageException> isOutage,
      Function<StorageException, String> explain) {
    boolean available = true;
    Deadline reconnect = Deadline.after(RECONNECT_AFTER);
    for (awaitWakeup(POLL_INTERVAL); !isClosing(); awaitWakeup(POLL_INTERVAL)) {
      try {
        poll.run();
        if (!available) {
          report(InstanceStatus.SERVING, null);
        }
        available = true;
        reconnect = Deadline.after(RECONNECT_AFTER);
      } catch (StorageException e) {
        if (!isOutage.test(e) || reconnect.hasPassed()) {
          throw e;
        }
        available = false;
        report(InstanceStatus.CONNECTING, explain.apply(e));
      }
    }
  }

  /** Ignores the connection errors that closing the instance causes. */
  @Override
  protected final void report(InstanceStatus status, @Nullable String reason) {
    if (!isClosing()) {
      super.report(status, reason);
    }
  }

  /** Aborts all calls and closes all connections. */
  @Override
  public final void close() {
    beginClose();
    abort();
    onClose();
    awaitClosed(CLOSE_TIMEOUT);
  }
}
