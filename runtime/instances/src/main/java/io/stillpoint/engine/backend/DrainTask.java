package io.stillpoint.engine.backend;

import io.stillpoint.support.concurrent.Threads;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains a service that has been unregistered. Calls in flight get five seconds to finish, and then
 * the service is aborted.
 */
final class DrainTask<S> {
  private static final Logger LOG = LoggerFactory.getLogger(DrainTask.class);
  private static final long LEASE_GRACE_SECONDS = 5;

  /** Twice the time that the contract allows for an abort. */
  private static final long ABORT_GRACE_SECONDS = 2;

  private final InstanceServices services;
  private final Registration<S> registration;
  private final Consumer<S> abort;

  DrainTask(InstanceServices services, Registration<S> registration, Consumer<S> abort) {
    this.services = services;
    this.registration = registration;
    this.abort = abort;
  }

  /** Drains in the background, because blocking an OSGi callback would stall the framework. */
  void start() {
    Threads.start("stillpoint-drain-" + instance(), this::drain);
  }

  private String instance() {
    return registration.properties().name();
  }

  private void drain() {
    try {
      if (!registration.gate().awaitEmpty(LEASE_GRACE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn(
            "The backend instance '{}' was unregistered but still has {} calls in flight "
                + "after {} s; aborting them.",
            instance(),
            registration.gate().inFlight(),
            LEASE_GRACE_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    try {
      abort.accept(registration.service());
    } catch (RuntimeException e) {
      LOG.error("The backend instance '{}' threw in abort()", instance(), e);
    }
    abandonStuckCalls();
  }

  /**
   * Replaces the bulkhead if calls survive the abort, so that they do not count against the next
   * service.
   */
  private void abandonStuckCalls() {
    try {
      if (!registration.gate().awaitEmpty(ABORT_GRACE_SECONDS, TimeUnit.SECONDS)) {
        LOG.error(
            "The backend instance '{}' has {} calls that did not return after abort(); "
                + "restart the server to reclaim their threads.",
            instance(),
            registration.gate().inFlight());
        services.replaceBulkhead(instance());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
