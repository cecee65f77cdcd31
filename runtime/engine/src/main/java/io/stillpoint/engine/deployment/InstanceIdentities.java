package io.stillpoint.engine.deployment;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.support.config.IdentityFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which databases this server belongs to, and which of them hold data. {@link
 * InstanceVerifier} compares each database with this record. Methods that take a deadline block,
 * and fail as those of {@link Metadata} do. Thread-safe.
 */
@Component(service = InstanceIdentities.class)
public final class InstanceIdentities {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceIdentities.class);

  /** The row of the metadata store that holds the store's ID. */
  static final String COLLECTION = GenericStore.MOVE_COLLECTION;

  static final String KEY = "id";

  /** Followed by an ID, the key of a row that says that the store was moved from that one. */
  static final String FORMER = "former/";

  private final BackendDirectory backends;
  private final HomeName homeName;
  private final ClusterIdentity cluster;

  /** Null if the server has no data folder. */
  private final @Nullable Path folder;

  /** The identities of the durable instances. Changed only while synchronized. */
  private final Map<String, IdentityFile> identities = new ConcurrentHashMap<>();

  /** What the files contain, so that a failed write is repeated. Guarded by this. */
  private final Map<String, IdentityFile> saved = new ConcurrentHashMap<>();

  /** The instances that hold data, including those in memory. */
  private final Set<String> used = ConcurrentHashMap.newKeySet();

  /** Counts new placements, so that {@link #refreshUsed} can tell that its listing is outdated. */
  private final AtomicLong placements = new AtomicLong();

  private Optional<String> unreadable = Optional.empty();
  private volatile boolean homeVerified;

  @Activate
  public InstanceIdentities(
      @Reference BackendDirectory backends,
      @Reference HomeName homeName,
      @Reference ServerFolder serverFolder) {
    this.backends = backends;
    this.homeName = homeName;
    folder = serverFolder.path();
    try {
      for (IdentityFile file :
          folder == null ? List.<IdentityFile>of() : IdentityFile.readAll(folder)) {
        identities.put(file.instance(), file);
        if (file.used()) {
          used.add(file.instance());
        }
      }
      saved.putAll(identities);

    } catch (IOException e) {
      unreadable = Optional.of(Throwables.message(e));
    }
    // A home instance that is replaced on purpose joins the cluster of the remaining instances.
    Optional<String> previous =
        identities.values().stream()
            .max(Comparator.comparing(IdentityFile::used))
            .map(IdentityFile::cluster);
    cluster = new ClusterIdentity(backends, homeName::get, previous);
  }

  /** Only a verified home tells whether another instance's store has replaced its own. */
  boolean mustWaitForHome(String instance) {
    return folder != null && unreadable.isEmpty() && !homeVerified && !homeName.is(instance);
  }

  /** Records that the metadata store has moved to an instance that is admitted already. */
  void rebind(String instance, CoordinationStore store, Deadline deadline) {
    if (folder != null && !homeName.is(instance) && backends.admission().isAdmitted(instance)) {
      setHome(instance, assignStoreId(store, deadline));
      used.add(instance);
      save();
    }
  }

  Optional<String> membershipProblem(
      boolean home,
      String instance,
      String location,
      StorageEngine storage,
      @Nullable CoordinationStore store,
      Deadline deadline) {
    if (unreadable.isPresent()) {
      return unreadable;
    } else if (folder != null && home) {
      Optional<String> problem = storeProblem(instance, location, store, deadline);
      if (problem.isPresent()) {
        return problem;
      }
    } else if (folder != null && !homeVerified) {
      // The cluster ID would come from a metadata store that may be the wrong one.
      throw unverified(homeName.get());
    }
    String id = cluster.id(deadline);
    String found = storage.join(id, deadline);
    return found.equals(id)
        ? Optional.empty()
        : Optional.of(
            "Backend instance '%s' belongs to cluster %s, but this server belongs to cluster %s. Give the instance its own database or, if it is the home instance of other servers, make it this server's home instance too."
                .formatted(instance, found, id));
  }

  private Optional<String> storeProblem(
      String home, String location, @Nullable CoordinationStore store, Deadline deadline) {
    IdentityFile bound = boundHome().orElse(null);
    if (bound == null) {
      return Optional.empty();
    }
    requireNonNull(store, "the home instance has no metadata store");
    boolean same = holds(store, bound.store(), deadline);
    String finding =
        bound.instance().equals(home)
            ? (location.isEmpty() ? "its database" : location) + " does not hold it"
            : "home=" + home + " in etc/stillpoint.cfg names an instance that does not hold it";
    return same ? Optional.empty() : Optional.of(bound.refusal(requireNonNull(folder), finding));
  }

  /** Returns why a running server cannot make another instance its home, or empty if it can. */
  public Optional<String> homeChangeProblem(String instance) {
    String home = homeName.get();
    if (instance.equals(home)) {
      return Optional.empty();
    }
    if (isUsed(home)) {
      return Optional.of(
          boundHome()
              .map(
                  bound ->
                      bound.refusal(
                          requireNonNull(folder),
                          "home="
                              + instance
                              + " names another instance (home:move moves the store)"))
              .orElse("home=" + instance + ": the metadata store on '" + home + "' is in use."));
    }
    if (!backends.admission().isAdmitted(instance)) {
      return Optional.of(
          "home=%s: no such instance is serving. Correct the name, or restart the server."
              .formatted(instance));
    }
    return Optional.empty();
  }

  /**
   * Checks that an instance's coordination store is this server's metadata store. Does not block.
   *
   * @throws ServiceException SERVICE_UNAVAILABLE if it is not, or has not been verified yet
   */
  void requireVerified(String home) {
    if (folder != null
        && !(backends.admission().isAdmitted(home)
            && boundHome().map(bound -> bound.instance().equals(home)).orElse(true))) {
      throw unverified(home);
    }
  }

  /** Returns this server's cluster ID, as {@link ClusterIdentity#id} does. */
  public String clusterId(Deadline deadline) {
    return cluster.id(deadline);
  }

  /** Returns whether an instance holds tables, or a metadata store that has been used. */
  public boolean isUsed(String instance) {
    return used.contains(instance);
  }

  /** Records that an instance holds data, and that the metadata store is in use. Does not throw. */
  public void markUsed(String instance, Deadline deadline) {
    if (folder == null) {
      return;
    }
    if (!homeName.is(instance)) {
      placements.incrementAndGet();
    }
    try {
      followHome(deadline);
      synchronized (this) {
        used.addAll(List.of(instance, homeName.get()));
        save();
      }
    } catch (ServiceException | StorageException e) {
      LOG.debug("The next refresh will record the use of '{}': {}", instance, e.getMessage());
    }
  }

  boolean isHomeVerified() {
    return homeVerified;
  }

  void markHomeVerified() {
    homeVerified = true;
  }

  /** Records which instances hold tables, according to a listing that may overlap a placement. */
  void refreshUsed(Supplier<Set<String>> listing, Deadline deadline) {
    long before = placements.get();
    Set<String> holders = listing.get();
    followHome(deadline);
    synchronized (this) {
      if (placements.get() == before) {
        used.removeIf(instance -> !holders.contains(instance) && !homeName.is(instance));
      }
      if (!holders.isEmpty()) {
        used.addAll(holders);
        used.add(homeName.get());
      }
      save();
    }
  }

  /** Records the metadata store after {@code home=} has changed on a running server. */
  private void followHome(Deadline deadline) {
    String home = homeName.get();
    IdentityFile known = identities.get(home);
    if (known == null || known.store().isEmpty()) {
      String storeId = "";
      if (known != null) {
        requireVerified(home);
        try (Lease<CoordinationStore> store = backends.leaseCoordination(home)) {
          storeId = assignStoreId(store.service(), deadline);
        }
      }
      setHome(home, storeId);
    }
  }

  synchronized void record(
      InstanceProperties instance, String clusterId, String storeId, boolean inUse) {
    String name = instance.name();
    if (instance.durable()) {
      identities.put(
          name, new IdentityFile(name, instance.location(), clusterId, storeId, isUsed(name)));
    } else {
      identities.remove(name);
    }
    if (inUse) {
      used.add(name);
    }
    if (!storeId.isEmpty()) {
      setHome(name, storeId);
    }
    save();
  }

  private synchronized void setHome(String home, String storeId) {
    identities.replaceAll(
        (name, known) ->
            new IdentityFile(
                name,
                known.location(),
                known.cluster(),
                name.equals(home) ? storeId : "",
                isUsed(name)));
  }

  /**
   * Writes the changed files. That of the home instance goes first, so that there always is one.
   */
  private synchronized void save() {
    identities.replaceAll(
        (name, known) ->
            new IdentityFile(name, known.location(), known.cluster(), known.store(), isUsed(name)));
    try {
      for (IdentityFile file :
          identities.values().stream()
              .filter(known -> !known.equals(saved.get(known.instance())))
              .sorted(Comparator.comparing(known -> known.store().isEmpty()))
              .toList()) {
        file.write(requireNonNull(folder));
        saved.put(file.instance(), file);
      }
      for (String name : List.copyOf(saved.keySet())) {
        if (!identities.containsKey(name)) {
          Files.deleteIfExists(IdentityFile.path(requireNonNull(folder), name));
          saved.remove(name);
        }
      }
    } catch (IOException e) {
      LOG.warn("Cannot update the identity files in {}; will retry: {}", folder, e.toString());
    }
  }

  Optional<IdentityFile> boundHome() {
    return identities.values().stream().filter(IdentityFile::bindsStore).findAny();
  }

  /** Returns whether a store is the one with an ID, or was moved from it. */
  static boolean holds(CoordinationStore store, String id, Deadline deadline) {
    return storeId(store, deadline).equals(Optional.of(id)) || succeeds(store, id, deadline);
  }

  static boolean succeeds(CoordinationStore store, String id, Deadline deadline) {
    return store.keyValues().get(COLLECTION, FORMER + id, deadline).isPresent();
  }

  static Optional<String> storeId(CoordinationStore store, Deadline deadline) {
    return store.keyValues().get(COLLECTION, KEY, deadline).map(row -> row.value().utf8());
  }

  /** Returns the ID of a verified store, after giving it one if necessary. */
  String assignStoreId(CoordinationStore store, Deadline deadline) {
    Optional<String> existing = storeId(store, deadline);
    if (existing.isPresent()) {
      return existing.get();
    }
    String id = boundHome().map(IdentityFile::store).orElseGet(() -> UUID.randomUUID().toString());
    try {
      store.keyValues().create(COLLECTION, KEY, Bytes.utf8(id), deadline);
      return id;
    } catch (StaleRevisionException e) {
      // Another server was first.
      return storeId(store, deadline).orElseThrow(() -> e);
    }
  }

  static ServiceException unverified(String home) {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The home instance '" + home + "' has not been admitted. See health:check.");
  }
}
