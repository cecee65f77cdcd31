package io.stillpoint.engine.deployment;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.Verdict;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.metadata.StoreLostException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Admits an instance only if its database is the one that this server expects (OPS-5):
 *
 * <ul>
 *   <li>No {@linkplain FormatCheck earlier build} has written it.
 *   <li>The home instance has the metadata store whose ID is in the server's {@link IdentityFile}.
 *       This rule needs a data folder, and applies once there is data to lose.
 *   <li>Every instance belongs to the {@linkplain ClusterIdentity same cluster}.
 *   <li>Every instance is on its registered {@linkplain Timelines timeline}.
 * </ul>
 *
 * <p>Methods that take a deadline block, and fail as {@link Metadata} does. Thread-safe.
 */
@Component(service = InstanceVerifier.class)
public final class InstanceVerifier {
  private final BackendDirectory backends;
  private final Metadata metadata;
  private final InstanceIdentities identities;
  private final HomeLocator homeLocator;
  private final Timelines timelines;
  private final InstanceContents contents;

  /** Null if the server has no data folder. */
  private final @Nullable Path folder;

  /**
   * Whether the witnesses belong to the metadata store that this server uses. Without an identity
   * file, they may be left from one that the operator has replaced.
   */
  private volatile boolean witnessesValid;

  @Activate
  public InstanceVerifier(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference InstanceIdentities identities,
      @Reference HomeLocator homeLocator,
      @Reference Timelines timelines,
      @Reference InstanceContents contents,
      @Reference ServerFolder folder) {
    this.metadata = metadata;
    this.identities = identities;
    this.homeLocator = homeLocator;
    this.timelines = timelines;
    this.contents = contents;
    this.backends = backends;
    this.folder = folder.path();
    witnessesValid = identities.boundHome().isPresent();
  }

  /**
   * Decides on an instance that awaits admission. Unless it is rejected, this can be repeated, but
   * not concurrently for one instance.
   */
  public void admit(Lease<StorageEngine> lease, Deadline deadline) {
    InstanceProperties instance = lease.properties();
    if (identities.mustWaitForHome(instance.name())) {
      throw InstanceIdentities.unverified(metadata.home());
    }
    Optional<String> outdated = FormatCheck.refusal(instance.name(), lease.service(), deadline);
    if (outdated.isPresent()) {
      backends.admission().reject(lease, outdated.get());
      return;
    }
    if (folder != null && !locateStore(lease, deadline)) {
      return;
    }
    boolean home = folder != null && metadata.isHome(instance.name());
    try (Lease<CoordinationStore> store =
        home ? backends.leaseCoordination(instance.name()) : null) {
      Optional<String> problem =
          identities.membershipProblem(
              home,
              instance.name(),
              instance.location(),
              lease.service(),
              store == null ? null : store.service(),
              deadline);
      if (folder != null && home != metadata.isHome(instance.name())) {
        // The store was located meanwhile, which causes another attempt.
        return;
      } else if (problem.isPresent()) {
        backends.admission().reject(lease, problem.get());
        return;
      }
      if (home && !witnessesValid) {
        timelines.forgetAll(requireNonNull(folder));
        witnessesValid = true;
      }
      Verdict verdict = timelines.verify(lease, deadline);
      if (verdict.equals(Verdict.ADMITTED) && folder != null) {
        String storeId = store != null ? identities.assignStoreId(store.service(), deadline) : "";
        boolean inUse =
            store != null
                && (identities.boundHome().isPresent()
                    || contents.hasTables(store.service(), deadline));
        identities.record(instance, identities.clusterId(deadline), storeId, inUse);
        if (home) {
          identities.markHomeVerified();
        }
      }
      backends.admission().decide(lease, verdict);
    }
  }

  /** Takes the first look at an instance's store. Returns false if that rejects the instance. */
  private boolean locateStore(Lease<StorageEngine> lease, Deadline deadline) {
    String name = lease.properties().name();
    try {
      if (leadsToStore(lease.properties(), deadline)) {
        homeLocator.locate(name, deadline);
      }
      return true;
    } catch (StorageException e) {
      if (!StoreLostException.isCauseOf(e)) {
        // The backend may be reporting a loss in its own words, so the operator must see them.
        String reason = "The metadata store on the instance '%s' cannot be read. %s";
        backends.admission().decide(lease, Verdict.pending(reason.formatted(name, e.getMessage())));
        throw e;
      } else if (metadata.isHome(name)) {
        backends.admission().reject(lease, Throwables.message(e));
        return false;
      }
      // A former home can still serve its tables.
      return true;
    }
  }

  /** Returns whether an instance is the home, or has replaced a home that was since restored. */
  private boolean leadsToStore(InstanceProperties instance, Deadline deadline) {
    boolean home = metadata.isHome(instance.name());
    if (home
        || !instance.durable()
        || !identities.isHomeVerified()
        || identities.boundHome().isEmpty()) {
      return home;
    }
    try (Lease<CoordinationStore> store = backends.leaseCoordination(instance.name())) {
      return InstanceIdentities.succeeds(
              store.service(), identities.boundHome().orElseThrow().store(), deadline)
          && MoveMarker.read(store.service(), deadline).isEmpty();
    }
  }

  /**
   * Returns why a database cannot be an instance's, or empty if it can. If it can and belongs to no
   * cluster, it joins this one.
   *
   * @param store the database's coordination store; may be null unless this is the home instance
   */
  public Optional<String> verify(
      String instance,
      String location,
      StorageEngine storage,
      @Nullable CoordinationStore store,
      Deadline deadline) {
    boolean home = metadata.isHome(instance);
    return FormatCheck.refusal(instance, storage, deadline)
        .or(() -> identities.membershipProblem(home, instance, location, storage, store, deadline))
        .or(() -> timelineProblem(instance, location, storage, deadline));
  }

  private Optional<String> timelineProblem(
      String instance, String location, StorageEngine storage, Deadline deadline) {
    return !identities.isUsed(instance) || timelines.isUpToDate(instance, storage, deadline)
        ? Optional.empty()
        : Optional.of(
            ("The instance '%s' holds data, but %s is another database or an outdated copy. To move"
                    + " the data, swap the tables, or stop the servers before you copy it.")
                .formatted(instance, location.isEmpty() ? "the new database" : location));
  }

  /** Reads which instances hold tables. Other servers may have created, moved or deleted some. */
  public void refresh(Deadline deadline) {
    if (folder == null) {
      return;
    }
    try (Lease<CoordinationStore> store = metadata.lease()) {
      MoveMarker.read(store.service(), deadline).ifPresent(marker -> homeLocator.doubt());
    }
    identities.refreshUsed(() -> contents.instancesWithTables(deadline), deadline);
  }
}
