package io.stillpoint.engine.backend;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.StorageEngine;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an instance out of service unless the control plane has verified that its database belongs
 * to this deployment and is on the registered timeline. Thread safe.
 */
@Component(service = InstanceAdmission.class)
public final class InstanceAdmission {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceAdmission.class);

  private final BackendServices services;

  /** The rejections for which {@code recover} has a remedy. */
  public enum Obstacle {
    WRONG_HOME,
    INCOMPATIBLE_VERSION
  }

  @Activate
  public InstanceAdmission(@Reference BackendServices services) {
    this.services = services;
  }

  /**
   * Leases an instance for verification. Returns null unless it is connected and awaits admission.
   */
  public @Nullable Lease<StorageEngine> lease(String instance) {
    Registration<StorageEngine> registration = services.storage(instance);
    if (registration == null
        || registration.isAdmitted()
        || registration.rejection() != null
        || registration.properties().status() != InstanceStatus.SERVING
        || !registration.gate().tryEnter()) {
      return null;
    }
    return new Lease<>(registration);
  }

  /** Returns whether the instance's current storage service has been admitted. */
  public boolean isAdmitted(String instance) {
    Registration<StorageEngine> registration = services.storage(instance);
    return registration != null && registration.isAdmitted();
  }

  /** Returns why the instance's current storage service was rejected, if it was. */
  public Optional<String> rejection(String instance) {
    return Optional.ofNullable(services.storage(instance)).map(Registration::rejection);
  }

  /** Returns why the instance's database is {@linkplain Verdict.Kind#REFUSED refused}, if it is. */
  public Optional<String> refusal(String instance) {
    return Optional.ofNullable(services.storage(instance))
        .map(Registration::verdict)
        .filter(verdict -> verdict.kind() == Verdict.Kind.REFUSED)
        .flatMap(Verdict::reason);
  }

  /** Allows or stops calls to the leased service. Logs a new reason. */
  public void decide(Lease<StorageEngine> lease, Verdict verdict) {
    if (!lease.registration().decide(verdict)) {
      return;
    }
    if (verdict.kind() == Verdict.Kind.REFUSED) {
      verdict.reason().ifPresent(LOG::warn);
    } else {
      verdict.reason().ifPresent(LOG::info);
    }
    services.notifyListeners(lease.properties().name());
  }

  /**
   * Has an instance verified again from the start, even if it was admitted or {@linkplain #reject
   * rejected}.
   */
  public void reconsider(String instance) {
    Registration<StorageEngine> registration = services.storage(instance);
    if (registration != null) {
      registration.reconsider(BackendServices.contractMismatch(registration.properties()));
      services.notifyListeners(instance);
    }
  }

  /** Like {@link #reject}, if {@code recover} has a remedy. A starting server then waits for it. */
  public void rejectUntilRecovered(Lease<StorageEngine> lease, Obstacle obstacle, String reason) {
    lease.registration().rejectUntilRecovered(obstacle, reason);
    reject(lease, reason);
  }

  /**
   * Returns whether the instance was {@linkplain #rejectUntilRecovered rejected until recovered}.
   */
  public boolean awaitsRecovery(String instance) {
    Registration<StorageEngine> registration = services.storage(instance);
    return registration != null && registration.obstacle() != null;
  }

  /** Like {@link #awaitsRecovery(String)}, for one kind of rejection. */
  public boolean awaitsRecovery(String instance, Obstacle obstacle) {
    Registration<StorageEngine> registration = services.storage(instance);
    return registration != null && registration.obstacle() == obstacle;
  }

  /** Rejects the leased service. The reason is logged and returned to callers. */
  public void reject(Lease<StorageEngine> lease, String reason) {
    LOG.warn("{}", reason);
    lease.registration().reject(reason);
    requireNonNull(services.get(lease.properties().name())).storage().reselect();
    services.notifyListeners(lease.properties().name());
  }
}
