package io.stillpoint.engine.backend;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.protocol.error.InstanceFailure;
import java.util.function.Function;

/**
 * Grants one call the use of a backend service. Hold it in a try-with-resources statement for the
 * duration of the call, and never store the service. An open lease delays the abort of an
 * unregistered service by up to five seconds.
 *
 * <p>Not thread safe, but may be handed to another thread.
 *
 * @param <S> {@code StorageEngine} or {@code CoordinationStore}
 */
public final class Lease<S> implements AutoCloseable {
  private final Registration<S> registration;
  private boolean closed;
  private Runnable onClose = () -> {};

  Lease(Registration<S> registration) {
    this.registration = registration;
  }

  /** Returns the service, which is valid until {@link #close}. */
  public S service() {
    return registration.guarded();
  }

  /** Returns the object that the backend registered. Nothing limits, checks or counts its calls. */
  public S unguarded() {
    return registration.service();
  }

  /** Calls the service, and attributes a failure to its instance; see {@link InstanceFailure}. */
  public <T> T call(Function<S, T> call) {
    try {
      return call.apply(service());
    } catch (StorageException e) {
      throw InstanceFailure.attribute(properties().name(), e);
    }
  }

  /** Returns the instance's current properties. */
  public InstanceProperties properties() {
    return registration.properties();
  }

  Registration<S> registration() {
    return registration;
  }

  /** Sets an action that {@link #close} runs once, and returns this lease. */
  public Lease<S> onClose(Runnable action) {
    onClose = action;
    return this;
  }

  /** Releases the lease. Idempotent. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      registration.gate().exit();
      onClose.run();
    }
  }
}
