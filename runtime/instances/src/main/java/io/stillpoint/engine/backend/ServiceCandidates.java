package io.stillpoint.engine.backend;

import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Selects one of the services of a type that claim the same instance name. The earliest that is not
 * rejected becomes current; the others wait until it is removed. Thread safe.
 */
final class ServiceCandidates<S> {
  private final List<Registration<S>> registrations = new CopyOnWriteArrayList<>();
  private volatile @Nullable Registration<S> current;
  private long generation;

  /** Returns how often a service was added or removed. */
  synchronized long generation() {
    return generation;
  }

  /** Returns the selected registration, or null. It is a rejected one only if all are rejected. */
  @Nullable Registration<S> current() {
    return current;
  }

  /** Returns whether an accepted service already uses the name. */
  boolean isTaken() {
    Registration<S> selected = current;
    return selected != null && selected.rejection() == null;
  }

  List<Registration<S>> all() {
    return List.copyOf(registrations);
  }

  @SuppressWarnings("ReferenceEquality") // A vendor's service may override equals.
  @Nullable Registration<S> find(S service) {
    return registrations.stream()
        .filter(registration -> registration.service() == service)
        .findFirst()
        .orElse(null);
  }

  synchronized void add(Registration<S> registration) {
    registrations.add(registration);
    generation++;
    reselect();
  }

  /** Removes a service and returns its registration, or null if it is unknown. */
  synchronized @Nullable Registration<S> remove(S service) {
    Registration<S> removed = find(service);
    if (removed != null) {
      registrations.remove(removed);
      generation++;
      reselect();
    }
    return removed;
  }

  /**
   * Stops leasing the current service and waits for its open leases.
   *
   * @return the number of leases still open at the deadline
   */
  int drain(Deadline deadline) throws InterruptedException {
    Registration<S> selected = current;
    if (selected == null) {
      return 0;
    }
    selected.gate().close();
    boolean empty =
        selected.gate().awaitEmpty(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    return empty ? 0 : selected.gate().inFlight();
  }

  /** Selects another registration if the current one was removed or rejected. */
  synchronized void reselect() {
    if (current != null && registrations.contains(current) && current.rejection() == null) {
      return;
    }
    current =
        registrations.stream()
            .filter(registration -> registration.rejection() == null)
            .findFirst()
            .or(() -> registrations.stream().findFirst())
            .orElse(null);
  }

  /** Describes each registration, given whether it is the selected one, all as of one instant. */
  synchronized <T> List<T> describe(BiFunction<Registration<S>, Boolean, T> description) {
    return registrations.stream().map(each -> description.apply(each, each == current)).toList();
  }
}
