package io.stillpoint.engine.catalog;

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
import io.stillpoint.engine.backend.Verdict;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.StoreLostException;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 * <p>Methods that take a deadline block, and fail as {@link NameRegistry} does. Thread-safe.
 */
public final class InstanceIdentities {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceIdentities.class);

  /** The row of the metadata store that holds the store's ID. */
  static final String COLLECTION = GenericStore.MOVE_COLLECTION;

  static final String KEY = "id";

  /** Followed by an ID, the key of a row that says that the store was moved from that one. */
  static final String FORMER = "former/";

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final ClusterIdentity cluster;

  /** Null if the server has no data folder. */
  private final @Nullable Path folder;

  /** The identities of the durable instances. Changed only while synchronized. */
  private final Map<String, IdentityFile> identities = new ConcurrentHashMap<>();

  /** What the files contain, so that a failed write is repeated. Guarded by this. */
  private final Map<String, IdentityFile> saved = new ConcurrentHashMap<>();

  /** The instances that hold data, including those in memory. */
  private final Set<String> used = ConcurrentHashMap.newKeySet();

  /** Counts new placements, so that {@link #refresh} can tell that its listing is outdated. */
  private final AtomicLong placements = new AtomicLong();

  private Optional<String> unreadable = Optional.empty();
  private volatile boolean homeVerified;

  /**
   * Whether the witnesses belong to the metadata store that this server uses. Without an identity
   * file, they may be left from one that the operator has replaced.
   */
  private volatile boolean witnessesValid;

  InstanceIdentities(
      BackendDirectory backends,
      NameRegistry registry,
      Supplier<String> home,
      @Nullable Path folder) {
    this.backends = backends;
    this.registry = registry;
    this.folder = folder;
    try {
      for (IdentityFile file :
          folder == null ? List.<IdentityFile>of() : IdentityFile.readAll(folder)) {
        identities.put(file.instance(), file);
        if (file.used()) {
          used.add(file.instance());
        }
      }
      saved.putAll(identities);
      witnessesValid = boundHome().isPresent();
    } catch (IOException e) {
      unreadable = Optional.of(Throwables.message(e));
    }
    // A home instance that is replaced on purpose joins the cluster of the remaining instances.
    Optional<String> previous =
        identities.values().stream()
            .max(Comparator.comparing(IdentityFile::used))
            .map(IdentityFile::cluster);
    cluster = new ClusterIdentity(backends, home, previous);
  }

  /**
   * Decides on an instance that awaits admission. Unless it is rejected, this can be repeated, but
   * not concurrently for one instance.
   */
  public void admit(Lease<StorageEngine> lease, Deadline deadline) {
    InstanceProperties instance = lease.properties();
    if (mustWaitForHome(instance.name())) {
      throw unverified(registry.home());
    }
    Optional<String> outdated = FormatCheck.refusal(instance.name(), lease.service(), deadline);
    if (outdated.isPresent()) {
      backends.admission().reject(lease, outdated.get());
      return;
    }
    if (folder != null && !locateStore(lease, deadline)) {
      return;
    }
    boolean home = folder != null && registry.isHome(instance.name());
    try (Lease<CoordinationStore> store =
        home ? backends.leaseCoordination(instance.name()) : null) {
      Optional<String> problem =
          membershipProblem(
              home,
              instance.name(),
              instance.location(),
              lease.service(),
              store == null ? null : store.service(),
              deadline);
      if (folder != null && home != registry.isHome(instance.name())) {
        // The store was located meanwhile, which causes another attempt.
        return;
      } else if (problem.isPresent()) {
        backends.admission().reject(lease, problem.get());
        return;
      }
      if (home && !witnessesValid) {
        registry.timelines().forgetAll(requireNonNull(folder));
        witnessesValid = true;
      }
      Verdict verdict = registry.timelines().verify(lease, deadline);
      if (verdict.equals(Verdict.ADMITTED) && folder != null) {
        String storeId = store != null ? assignStoreId(store.service(), deadline) : "";
        boolean inUse =
            store != null && (boundHome().isPresent() || hasTables(store.service(), deadline));
        record(instance, cluster.id(deadline), storeId, inUse);
        if (home) {
          homeVerified = true;
        }
      }
      backends.admission().decide(lease, verdict);
    }
  }

  /** Only a verified home tells whether another instance's store has replaced its own. */
  private boolean mustWaitForHome(String instance) {
    return folder != null && unreadable.isEmpty() && !homeVerified && !registry.isHome(instance);
  }

  /** Takes the first look at an instance's store. Returns false if that rejects the instance. */
  private boolean locateStore(Lease<StorageEngine> lease, Deadline deadline) {
    String name = lease.properties().name();
    try {
      if (leadsToStore(lease.properties(), deadline)) {
        registry.locator().locate(name, deadline);
      }
      return true;
    } catch (StorageException e) {
      if (!StoreLostException.isCauseOf(e)) {
        // The backend may be reporting a loss in its own words, so the operator must see them.
        String reason = "The metadata store on the instance '%s' cannot be read. %s";
        backends.admission().decide(lease, Verdict.pending(reason.formatted(name, e.getMessage())));
        throw e;
      } else if (registry.isHome(name)) {
        backends.admission().reject(lease, Throwables.message(e));
        return false;
      }
      // A former home can still serve its tables.
      return true;
    }
  }

  /** Returns whether an instance is the home, or has replaced a home that was since restored. */
  private boolean leadsToStore(InstanceProperties instance, Deadline deadline) {
    boolean home = registry.isHome(instance.name());
    if (home || !instance.durable() || !homeVerified || boundHome().isEmpty()) {
      return home;
    }
    try (Lease<CoordinationStore> store = backends.leaseCoordination(instance.name())) {
      return succeeds(store.service(), boundHome().orElseThrow().store(), deadline)
          && MoveMarker.read(store.service(), deadline).isEmpty();
    }
  }

  /** Records that the metadata store has moved to an instance that is admitted already. */
  void rebind(String instance, CoordinationStore store, Deadline deadline) {
    if (folder != null && !registry.isHome(instance) && backends.admission().isAdmitted(instance)) {
      setHome(instance, assignStoreId(store, deadline));
      used.add(instance);
      save();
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
    boolean home = registry.isHome(instance);
    return FormatCheck.refusal(instance, storage, deadline)
        .or(() -> membershipProblem(home, instance, location, storage, store, deadline))
        .or(() -> timelineProblem(instance, location, storage, deadline));
  }

  private Optional<String> timelineProblem(
      String instance, String location, StorageEngine storage, Deadline deadline) {
    return !isUsed(instance) || registry.timelines().isUpToDate(instance, storage, deadline)
        ? Optional.empty()
        : Optional.of(
            ("The instance '%s' holds data, but %s is another database or an outdated copy. To move"
                    + " the data, swap the tables, or stop the servers before you copy it.")
                .formatted(instance, location.isEmpty() ? "the new database" : location));
  }

  private Optional<String> membershipProblem(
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
      throw unverified(registry.home());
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
    String home = registry.home();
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
    if (!registry.isHome(instance)) {
      placements.incrementAndGet();
    }
    try {
      followHome(deadline);
      synchronized (this) {
        used.addAll(List.of(instance, registry.home()));
        save();
      }
    } catch (ServiceException | StorageException e) {
      LOG.debug("The next refresh will record the use of '{}': {}", instance, e.getMessage());
    }
  }

  /** Reads which instances hold tables. Other servers may have created, moved or deleted some. */
  public void refresh(Deadline deadline) {
    if (folder == null) {
      return;
    }
    try (Lease<CoordinationStore> store = registry.lease()) {
      MoveMarker.read(store.service(), deadline).ifPresent(marker -> registry.locator().doubt());
    }
    long before = placements.get();
    Set<String> holders =
        registry.listAll(deadline).stream()
            .map(TableRegistration::instance)
            .collect(Collectors.toSet());
    followHome(deadline);
    synchronized (this) {
      if (placements.get() == before) {
        used.removeIf(instance -> !holders.contains(instance) && !registry.isHome(instance));
      }
      if (!holders.isEmpty()) {
        used.addAll(holders);
        used.add(registry.home());
      }
      save();
    }
  }

  /** Records the metadata store after {@code home=} has changed on a running server. */
  private void followHome(Deadline deadline) {
    String home = registry.home();
    IdentityFile known = identities.get(home);
    if (known == null || known.store().isEmpty()) {
      String storeId = "";
      if (known != null) {
        try (Lease<CoordinationStore> store = registry.lease()) {
          storeId = assignStoreId(store.service(), deadline);
        }
      }
      setHome(home, storeId);
    }
  }

  private synchronized void record(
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

  private Optional<IdentityFile> boundHome() {
    return identities.values().stream().filter(IdentityFile::bindsStore).findAny();
  }

  private static boolean hasTables(CoordinationStore store, Deadline deadline) {
    return !store.keyValues().list(NameRegistry.COLLECTION, "", 1, deadline).isEmpty();
  }

  /** Returns whether a store is the one with an ID, or was moved from it. */
  static boolean holds(CoordinationStore store, String id, Deadline deadline) {
    return storeId(store, deadline).equals(Optional.of(id)) || succeeds(store, id, deadline);
  }

  private static boolean succeeds(CoordinationStore store, String id, Deadline deadline) {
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

  private static ServiceException unverified(String home) {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE,
        "The home instance '" + home + "' has not been admitted. See health:check.");
  }
}
