package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.deployment.ownership.Observation.Kinship;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, before a change of configuration or of a plugin, that each instance would still use the
 * database that holds its tables. It applies the same rules as the engine does when it admits an
 * instance, so a wrong change is refused while the old settings still serve.
 *
 * <p>{@link #refresh} and {@link #stamp} ignore failures: they only bring forward work that the
 * engine repeats in the background.
 */
@Component
public final class IdentityGuard implements ChangeGuard {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityGuard.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final InstanceAdmission admission;
  private final OwnershipGuard guard;
  private final HomeLocator homeLocator;
  private final Metadata metadata;
  private final KnownDatabases databases;
  private final InstanceVerifier verifier;
  private final ServerRegistry servers;
  private final Timelines timelines;
  private final InstanceContents contents;

  @Activate
  public IdentityGuard(
      @Reference InstanceAdmission admission,
      @Reference Metadata metadata,
      @Reference OwnershipGuard guard,
      @Reference HomeLocator homeLocator,
      @Reference KnownDatabases databases,
      @Reference InstanceVerifier verifier,
      @Reference ServerRegistry servers,
      @Reference Timelines timelines,
      @Reference InstanceContents contents) {
    this.guard = guard;
    this.homeLocator = homeLocator;
    this.admission = admission;
    this.metadata = metadata;
    this.databases = databases;
    this.verifier = verifier;
    this.servers = servers;
    this.timelines = timelines;
    this.contents = contents;
  }

  @Override
  public void refresh() {
    try {
      verifier.refresh(Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot read which instances hold tables: {}", e.getMessage());
    }
  }

  @Override
  public void stamp(String instance) {
    try {
      // Writes a new marker to the database and notes it in the metadata store. A copy that was
      // made earlier lacks the marker, and so cannot pass for the database.
      timelines.review(instance, Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot stamp the instance '{}': {}", instance, e.getMessage());
    }
  }

  @Override
  public boolean isHome(String instance) {
    return metadata.isHome(instance);
  }

  @Override
  public boolean holdsData(String instance) {
    return databases.isUsed(instance);
  }

  /** Returns why the instance cannot take over the metadata store now, or empty if it can. */
  @Override
  public Optional<String> homeProblem(String instance) {
    if (isHome(instance)) {
      return Optional.empty();
    } else if (databases.isBound()) {
      return verifier
          .decideOnHome(
              instance,
              Kinship.NONE,
              "home=" + instance + " names another instance (home:move moves the store)")
          .problem();
    } else if (databases.isUsed(metadata.home())) {
      return Optional.of(
          "home=%s: the metadata store on '%s' is in use.".formatted(instance, metadata.home()));
    } else if (!admission.isAdmitted(instance)) {
      return Optional.of(
          "home=%s: no such instance is serving. Correct the name, or restart the server."
              .formatted(instance));
    }
    return Optional.empty();
  }

  @Override
  public Optional<String> rejection(String instance) {
    Optional<String> wrongServices = admission.rejection(instance);
    Optional<String> wrongDatabase = admission.refusal(instance);
    return wrongServices.or(() -> wrongDatabase);
  }

  /** Returns why these services' database is not the instance's, or empty if it is. */
  @Override
  public Optional<String> verify(
      String instance, String location, StorageEngine storage, @Nullable CoordinationStore store) {
    // The check only reads, so the generic store creates nothing and does not join.
    Member reader = new Member(servers.id(), null, false);
    try (GenericStore generic = new GenericStore(storage, () -> reader)) {
      return verifier.verify(
          instance, location, storage, store != null ? store : generic, Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      throw new AdminException(Throwables.message(e));
    }
  }

  @Override
  public Optional<String> removalProblem(String instance) {
    return AdminErrors.translate("table:list", () -> findUse(instance))
        .map(use -> "'" + instance + "' " + use);
  }

  private Optional<String> findUse(String instance) {
    if (isHome(instance)) {
      return Optional.of("holds the metadata store. Run home:move first.");
    }
    // Swaps first, because one that finishes leaves a table.
    boolean inSwap = contents.isInSwap(instance);
    if (!contents.tablesOn(instance, Deadline.after(TIMEOUT)).isEmpty()) {
      return Optional.of("holds tables. Swap or delete them first.");
    }
    return inSwap
        ? Optional.of(
            "holds a copy of a table that is being swapped. Run swap:finish or swap:abort first.")
        : Optional.empty();
  }

  @Override
  public Optional<String> openingProblem(String instance) {
    boolean leadsToStore =
        isHome(instance)
            || homeLocator
                .deadEnd()
                .filter(end -> end.hop().marker().peer().equals(instance))
                .isPresent();
    return leadsToStore ? Optional.empty() : guard.opening(instance).problem();
  }
}
