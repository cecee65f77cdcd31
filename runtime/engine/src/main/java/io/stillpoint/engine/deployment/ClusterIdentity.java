package io.stillpoint.engine.deployment;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Determines this server's cluster ID, which the home instance stores. Every instance must carry
 * the same ID, so that two independent name registries never manage the same database. Thread-safe.
 */
public final class ClusterIdentity {
  private final BackendDirectory backends;
  private final Supplier<String> home;

  /** Cluster IDs by home instance name. An operator may change the home instance at run time. */
  private final Map<String, String> idsByHome = new ConcurrentHashMap<>();

  /** The ID to assign to a home instance that belongs to no cluster yet. */
  private volatile String proposedId;

  /**
   * Creates the resolver.
   *
   * @param home supplies the currently configured name of the home instance
   */
  public ClusterIdentity(BackendDirectory backends, Supplier<String> home) {
    this(backends, home, Optional.empty());
  }

  /** Creates a resolver for a server that may have belonged to a cluster before it started. */
  ClusterIdentity(BackendDirectory backends, Supplier<String> home, Optional<String> previousId) {
    proposedId = previousId.orElseGet(() -> UUID.randomUUID().toString());
    this.backends = backends;
    this.home = home;
  }

  /**
   * Returns the cluster ID. A new home instance joins the cluster that this server already belongs
   * to. The ID is cached, so that other instances can be admitted while the home instance is
   * unavailable.
   *
   * @throws io.stillpoint.protocol.error.ServiceException if the ID is not cached and the home
   *     instance is unavailable
   */
  public String id(Deadline deadline) {
    String name = home.get();
    String id = idsByHome.get(name);
    if (id == null) {
      try (Lease<StorageEngine> lease = lease(name)) {
        id = lease.service().join(proposedId, deadline);
      }
      idsByHome.put(name, id);
      proposedId = id;
    }
    return id;
  }

  /**
   * Leases the home instance's storage even before admission, which itself needs the cluster ID.
   */
  private Lease<StorageEngine> lease(String name) {
    Lease<StorageEngine> unadmitted = backends.admission().lease(name);
    return unadmitted == null ? backends.lease(name) : unadmitted;
  }
}
