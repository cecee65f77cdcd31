package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.config.InstanceSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class for an instance that opens its database on a background thread, and retries with
 * backoff after a failure (OPS-9). The services exist from the start; their calls fail with {@link
 * TransientException} while no session is open.
 *
 * @param <S> the session: the open database and the objects that live as long as it does
 */
public abstract class ReconnectingInstance<S> implements BackendInstance {
  /** The reason given to calls that are rejected or aborted because the instance stops. */
  protected static final String STOPPED = "the instance was stopped";

  private static final Logger LOG = LoggerFactory.getLogger(ReconnectingInstance.class);

  /** Only a session this long resets the backoff, so a flapping database is not hammered. */
  private static final Duration STABLE_SESSION = Duration.ofMinutes(1);

  private static final Duration SERVER_POLL_INTERVAL = Duration.ofMillis(25);

  private final InstanceSettings settings;
  private final StatusListener listener;
  private final Backoff backoff;
  private final Semaphore wakeups = new Semaphore(0);
  private volatile @Nullable Thread thread;
  private volatile @Nullable S session;
  private volatile boolean closing;
  private volatile boolean aborted;
  private volatile String unavailableReason = "it is connecting";
  private @Nullable String lastLoggedReason;
  private volatile boolean creationRefused;
  private volatile boolean upgradeAllowed;
  private volatile List<Objection> objections = List.of();

  protected ReconnectingInstance(
      InstanceSettings settings, StatusListener listener, Backoff backoff) {
    this.settings = settings;
    this.listener = listener;
    this.backoff = backoff;
  }

  /**
   * Runs one session on the background thread. An implementation opens the database, calls {@link
   * #setSession}, reports SERVING, and waits until the instance {@linkplain #isClosing closes} or
   * the database fails. It then clears the session and closes the database. An unchecked exception
   * is reported as FAILED.
   */
  protected abstract void runSession();

  /** Makes the session's in-flight calls return. Must not block, and may be called repeatedly. */
  protected abstract void abortSession(S open, String reason);

  /** Returns whether to retry after the last session. If not, the instance idles until closed. */
  protected boolean shouldReconnect() {
    return true;
  }

  /** Releases resources that outlive a session. Runs last on the background thread. */
  protected void releaseResources() {}

  @Override
  public Map<String, ?> serviceProperties() {
    Map<String, Object> properties = new HashMap<>(settings.serviceProperties());
    properties.put(BackendProperties.LOCATION, settings.location());
    if (!objections.isEmpty()) {
      properties.put(BackendProperties.OBJECTION, combine(objections));
    }
    return properties;
  }

  private Objection combine(List<Objection> reported) {
    return new Objection() {
      @Override
      public void overrule() throws IOException {
        for (Objection objection : reported) {
          objection.overrule();
        }
        wakeups.release();
      }

      @Override
      public Optional<String> risk() {
        // Several objections include the refusal of an empty database, which has lost writes.
        return reported.size() == 1 ? reported.get(0).risk() : Optional.empty();
      }
    };
  }

  /**
   * Returns what an operator can overrule about the failure that is being reported, if anything.
   */
  protected Optional<Objection> objection() {
    return Optional.empty();
  }

  /**
   * Returns why {@link #runSession} must fail instead of initializing an empty database, or empty
   * if it may initialize one.
   */
  protected final Optional<CreationRefusal> creationRefusal() {
    return listener
        .creationRefusal(settings.location())
        .map(reason ->
            () -> {
              creationRefused = true;
              return reason;
            });
  }

  /**
   * Returns why {@link #runSession} must not upgrade the schema of a shared database, or empty if
   * it may. After a refusal, write nothing, and throw a {@link TransientException} with the text. A
   * consent covers all of the instance's databases, until the session opens or fails.
   */
  protected final Optional<String> upgradeRefusal(int stored, int target) {
    Optional<String> refusal =
        upgradeAllowed
            ? Optional.empty()
            : listener.upgradeRefusal(settings.location(), stored, target);
    upgradeAllowed = refusal.isEmpty();
    return refusal;
  }

  /** Starts the background thread. Call once, after construction. */
  protected final void startThread(String backend) {
    thread = Threads.start("stillpoint-" + backend + "-" + settings.instance(), this::run);
  }

  private void run() {
    try {
      for (int retries = 0; listener.mayOpen() && awaitServer(); retries++) {
        long start = System.nanoTime();
        creationRefused = false;
        upgradeAllowed = false;
        try {
          runSession();
        } catch (StorageException e) {
          // A timeout on a slow machine must not end the server's start, as FAILED would.
          boolean heals = e instanceof TransientException && shouldReconnect();
          report(heals ? InstanceStatus.CONNECTING : InstanceStatus.FAILED, e.getMessage());
        } catch (RuntimeException | LinkageError e) {
          LOG.error("Cannot open instance {}", settings.instance(), e);
          report(
              InstanceStatus.FAILED,
              "Cannot open " + settings.location() + " (" + e + "). See the log for details.");
        }
        if (System.nanoTime() - start > STABLE_SESSION.toNanos()) {
          retries = 0;
        }
        awaitWakeup(shouldReconnect() ? backoff.delay(retries) : null);
      }
    } finally {
      releaseResources();
    }
  }

  /** Waits until the server can say what it remembers. Returns false if the instance closes. */
  private boolean awaitServer() {
    Optional<String> reported = Optional.empty();
    while (!closing) {
      Optional<String> reason = listener.reasonToWait();
      if (reason.isEmpty()) {
        return true;
      } else if (!reason.equals(reported)) {
        listener.changed(InstanceStatus.CONNECTING, reason.get());
        reported = reason;
      }
      awaitWakeup(SERVER_POLL_INTERVAL);
    }
    return false;
  }

  /** Makes a session available to calls, or withdraws it if {@code open} is null. */
  protected final void setSession(@Nullable S open) {
    session = open;
    upgradeAllowed = false;
    if (aborted && open != null) {
      abortSession(open, STOPPED);
    }
  }

  /** Returns the open session, if any, even after an abort. */
  protected final Optional<S> session() {
    return Optional.ofNullable(session);
  }

  /**
   * Returns the session on which to run a call.
   *
   * @throws TransientException if none is open or the instance was aborted
   */
  protected final S requireSession() {
    S open = session;
    if (open == null || aborted) {
      throw new TransientException(
          "Instance '" + settings.instance() + "' is unavailable: " + unavailableReason);
    }
    return open;
  }

  /** Aborts in-flight calls and rejects all later ones. Does not block. */
  protected final void abort() {
    aborted = true;
    unavailableReason = STOPPED;
    session().ifPresent(open -> abortSession(open, STOPPED));
  }

  /**
   * Passes a status to the listener, and logs it unless the reason is unchanged. Call only from the
   * background thread.
   *
   * @param reason a sentence for the operator; null if the instance is fully operational
   */
  protected void report(InstanceStatus status, @Nullable String reason) {
    if (reason != null) {
      unavailableReason = reason;
    }
    if (listener.isTrial()) {
      LOG.debug("The trial of {} is {}: {}", settings.instance(), status, reason);
    } else if (reason == null) {
      LOG.info("Instance {} is serving from {}", settings.instance(), settings.location());
    } else if (!reason.equals(lastLoggedReason)) {
      LOG.warn("Instance {} is {}: {}", settings.instance(), status, reason);
    }
    lastLoggedReason = reason;
    objections = status == InstanceStatus.SERVING ? List.of() : currentObjections();
    listener.changed(status, reason);
  }

  private List<Objection> currentObjections() {
    List<Objection> found = new ArrayList<>();
    if (creationRefused) {
      found.add(() -> listener.allowCreation(settings.location()));
    }
    objection().ifPresent(found::add);
    return found;
  }

  protected final boolean isClosing() {
    return closing;
  }

  /** Wakes the background thread, and sets the reason given to calls once the session is gone. */
  protected final void wakeUp(String reason) {
    unavailableReason = reason;
    wakeups.release();
  }

  /**
   * Blocks the background thread until it is woken or the instance closes.
   *
   * @param timeout the longest wait, or null for no limit
   */
  protected final void awaitWakeup(@Nullable Duration timeout) {
    try {
      long nanos = timeout == null ? Long.MAX_VALUE : timeout.toNanos();
      if (!closing && wakeups.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
        wakeups.drainPermits();
      }
    } catch (InterruptedException e) {
      closing = true;
    }
  }

  /** Asks the background thread to end its session and exit. Does not block. */
  protected final void beginClose() {
    closing = true;
    wakeUp(STOPPED);
  }

  /**
   * Waits for the background thread after {@link #beginClose}, and logs a warning if it still runs.
   *
   * @param timeout the longest wait (at least a millisecond), or null for no limit
   */
  protected final void awaitClosed(@Nullable Duration timeout) {
    Thread started = Objects.requireNonNull(thread, "the instance was not started");
    try {
      started.join(timeout == null ? 0 : timeout.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (started.isAlive()) {
      LOG.warn(
          "Instance {} did not close in time and is still using {}",
          settings.instance(),
          settings.location());
    }
  }
}
