package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.engine.backend.InstanceAdmission.Obstacle;
import io.stillpoint.engine.time.ServingPeriod;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Holds one registered backend service and tracks whether it may be called. Thread safe. */
final class Registration<S> {
  private final S service;
  private final S guarded;
  private final Gate gate;
  private volatile InstanceProperties properties;
  private volatile ServingPeriod period = new ServingPeriod();
  private volatile Verdict verdict;
  private volatile @Nullable String rejection;
  private volatile @Nullable Obstacle obstacle;
  private volatile @Nullable String quarantineReason;
  private volatile @Nullable String problem;

  /**
   * Creates a registration.
   *
   * @param service the object that the backend registered
   * @param guarded the wrapper that leases expose
   */
  Registration(
      S service,
      S guarded,
      InstanceProperties properties,
      @Nullable String rejection,
      boolean admitted) {
    this(service, guarded, properties, rejection, admitted, new Gate());
  }

  private Registration(
      S service,
      S guarded,
      InstanceProperties properties,
      @Nullable String rejection,
      boolean admitted,
      Gate gate) {
    this.gate = gate;
    this.service = Objects.requireNonNull(service, "service");
    this.guarded = Objects.requireNonNull(guarded, "lent");
    this.properties = Objects.requireNonNull(properties, "properties");
    this.rejection = rejection;
    this.verdict = admitted ? Verdict.ADMITTED : Verdict.UNVERIFIED;
    updateProblem();
  }

  /**
   * Registers a service that is built on this one. It is drained with it, but needs no admission.
   */
  <C> Registration<C> companion(C companion) {
    return new Registration<>(companion, companion, properties, rejection, true, gate);
  }

  S service() {
    return service;
  }

  S guarded() {
    return guarded;
  }

  ServingPeriod period() {
    return period;
  }

  Gate gate() {
    return gate;
  }

  InstanceProperties properties() {
    return properties;
  }

  /** Returns why the service was rejected, or null. */
  @Nullable String rejection() {
    return rejection;
  }

  /** Returns why the service cannot be called now, or null if it can. */
  @Nullable String problem() {
    return problem;
  }

  /** Summarizes the problem without its reason, which may name hosts, schemas or paths. */
  String problemForClients() {
    return "The backend instance '"
        + properties.name()
        + "' "
        + (rejection != null || verdict.kind() == Verdict.Kind.REFUSED
            ? "was rejected by the server."
            : quarantineReason != null ? "is in quarantine." : describeStatus());
  }

  boolean isAdmitted() {
    return verdict.kind() == Verdict.Kind.ADMITTED;
  }

  Verdict verdict() {
    return verdict;
  }

  synchronized void update(InstanceProperties newProperties, @Nullable String newRejection) {
    if (newProperties.status() != properties.status()) {
      period.end();
      period = new ServingPeriod();
    }
    properties = newProperties;
    rejection = newRejection;
    obstacle = null;
    updateProblem();
  }

  /**
   * Records a verdict, and returns whether it differs from the last one. The status, a rejection or
   * a quarantine can block the calls of an admitted service.
   */
  synchronized boolean decide(Verdict next) {
    boolean changed = !next.equals(verdict);
    verdict = next;
    updateProblem();
    return changed;
  }

  synchronized void reconsider(@Nullable String lastingRejection) {
    verdict = Verdict.UNVERIFIED;
    update(properties, lastingRejection);
  }

  synchronized void rejectUntilRecovered(Obstacle found, String reason) {
    obstacle = found;
    reject(reason);
  }

  @Nullable Obstacle obstacle() {
    return obstacle;
  }

  synchronized void reject(String reason) {
    rejection = reason;
    updateProblem();
  }

  /**
   * Starts or ends a quarantine.
   *
   * @param reason the message for callers, or null to end the quarantine
   */
  synchronized void setQuarantine(@Nullable String reason) {
    quarantineReason = reason;
    updateProblem();
  }

  boolean isQuarantined() {
    return quarantineReason != null;
  }

  private void updateProblem() {
    if (rejection != null || quarantineReason != null) {
      problem = rejection != null ? rejection : quarantineReason;
      return;
    }
    if (properties.status() != InstanceStatus.SERVING) {
      problem = problemForClients() + detail();
    } else if (isAdmitted()) {
      problem = null;
    } else {
      problem = verdict.reason().orElseGet(this::problemForClients);
    }
  }

  private String describeStatus() {
    return switch (properties.status()) {
      case SERVING -> "is joining the deployment.";
      case CONNECTING -> "is connecting to its database.";
      case FAILED -> "has failed.";
    };
  }

  private String detail() {
    return properties.reason().map(reason -> " " + reason).orElse("");
  }
}
