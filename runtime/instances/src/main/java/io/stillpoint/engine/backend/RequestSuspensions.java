package io.stillpoint.engine.backend;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Suspends and drains the requests of instances whose bundle is being replaced. Thread safe. */
@Component(service = RequestSuspensions.class)
public final class RequestSuspensions implements AutoCloseable {
  /**
   * Outlasts the wait for a new version and a rollback, and is shorter than the AWS SDKs' read
   * timeouts.
   */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(25);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);
  private static final Logger LOG = LoggerFactory.getLogger(RequestSuspensions.class);

  private final Map<String, RequestSuspension> suspensions = new ConcurrentHashMap<>();

  private final BackendServices services;

  @Activate
  public RequestSuspensions(@Reference BackendServices services) {
    this.services = services;
  }

  /** Returns the active suspension of an instance, or null. Lock-free. */
  public @Nullable RequestSuspension find(String instance) {
    return suspensions.get(instance);
  }

  /**
   * Parks new requests for an instance until the result is closed or the timeout expires.
   *
   * @throws IllegalStateException if the instance is already suspended
   */
  public RequestSuspension suspend(String instance, Duration timeout) {
    RequestSuspension suspension = new RequestSuspension(instance, this);
    if (suspensions.putIfAbsent(instance, suspension) != null) {
      throw new IllegalStateException("requests for '" + instance + "' are already suspended");
    }
    Threads.start("stillpoint-suspension-" + instance, () -> expire(suspension, timeout));
    return suspension;
  }

  /**
   * Waits for the requests in flight on a suspended instance, then permanently stops leasing its
   * current services. Later calls wait for the replacement services.
   *
   * @return the number of calls still in flight at the deadline; they are not canceled
   */
  public int drain(String instance, Deadline deadline) throws InterruptedException {
    InstanceServices found = services.get(instance);
    if (found == null) {
      return 0;
    }
    if (!Wait.until(deadline, POLL_INTERVAL, () -> found.bulkhead().inFlight() == 0)
        && Thread.interrupted()) {
      throw new InterruptedException();
    }
    int remaining = found.bulkhead().inFlight();
    return Math.max(
        remaining, found.storage().drain(deadline) + found.coordination().drain(deadline));
  }

  private static void expire(RequestSuspension suspension, Duration timeout) {
    if (!suspension.awaitEnd(timeout)) {
      LOG.warn(
          "Resuming requests for the backend instance '{}' after {} ms, although its "
              + "bundle is still being replaced.",
          suspension.instance(),
          timeout.toMillis());
      suspension.close();
    }
  }

  void remove(RequestSuspension suspension) {
    suspensions.remove(suspension.instance(), suspension);
  }

  @Deactivate
  @Override
  public void close() {
    List.copyOf(suspensions.values()).forEach(RequestSuspension::close);
  }
}
