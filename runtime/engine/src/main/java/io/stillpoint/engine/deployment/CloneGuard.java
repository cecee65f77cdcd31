package io.stillpoint.engine.deployment;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Tells whether this server may act outside the database of its home (OPS-23). A clone of the home
 * names the original's other databases, functions and backup store, and must leave them alone.
 * Thread-safe, and never blocks.
 */
@Component(service = CloneGuard.class)
public final class CloneGuard {
  static final String MAY_BE_CLONE = "The home's database is at a new address, and may be a clone.";

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final HomeLocator homeLocator;
  private final Timelines timelines;

  @Activate
  public CloneGuard(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference HomeLocator homeLocator,
      @Reference Timelines timelines) {
    this.backends = backends;
    this.metadata = metadata;
    this.homeLocator = homeLocator;
    this.timelines = timelines;
  }

  /** Returns why this server must not act outside its home, or empty if it may. */
  public Optional<String> isolation() {
    return unverifiedHome()
        .or(() -> timelines.unconfirmedMove().map(move -> MAY_BE_CLONE + " Run recover."));
  }

  /** Returns why this server must not even connect to an instance, or empty if it may. */
  public Optional<String> openingProblem(String instance) {
    boolean leadsToStore =
        metadata.isHome(instance)
            || homeLocator
                .deadEnd()
                .filter(end -> end.hop().marker().peer().equals(instance))
                .isPresent();
    return leadsToStore
        ? Optional.empty()
        : unverifiedHome().or(() -> timelines.exclusion(instance));
  }

  /** A home that was verified once counts during its outages, so that other instances carry on. */
  private Optional<String> unverifiedHome() {
    String home = metadata.home();
    return backends.admission().isAdmitted(home) || timelines.wasVerified(home)
        ? Optional.empty()
        : Optional.of("The home instance '" + home + "' has not been admitted. See backend:list.");
  }

  static Optional<String> exclusion(InstanceRecord home, String instance) {
    if (home.move() != null) {
      return Optional.of(
          "The instance '%s' is not used until deployment/clone is decided. %s Run recover."
              .formatted(instance, MAY_BE_CLONE));
    }
    return home.disowned().contains(instance)
        ? Optional.of(
            ("The instance '%s' belongs to the deployment from which this one was cloned."
                    + " Give a database of your own another name.")
                .formatted(instance))
        : Optional.empty();
  }
}
