package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Reach;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Decides whether a table may be put on an instance. Methods block, and fail as those of {@link
 * Metadata} do. Thread-safe.
 */
@Component(service = PlacementRules.class)
public final class PlacementRules {
  private final BackendDirectory backends;
  private final Metadata metadata;
  private final ServerRegistry servers;
  private final Timelines timelines;

  @Activate
  public PlacementRules(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference ServerRegistry servers,
      @Reference Timelines timelines) {
    this.backends = backends;
    this.metadata = metadata;
    this.servers = servers;
    this.timelines = timelines;
  }

  /**
   * Checks that every running server could reach a table on the given instance. Changes nothing.
   *
   * @return an explanation that names no host, or empty if the placement is allowed
   * @throws ServiceException SERVICE_UNAVAILABLE while another server is connecting to the instance
   */
  public Optional<String> placementProblem(String instance, Deadline deadline) {
    return backends.isShared(instance)
        ? reachProblem(instance, deadline)
        : privateInstanceProblem(instance, deadline);
  }

  /**
   * Registers an instance's database if necessary. Call it before a table is put on the instance.
   */
  public void prepareForTable(String instance, Deadline deadline) {
    timelines.registerIfNecessary(instance, deadline);
  }

  /**
   * Refuses a resource policy while a server of 0.2.0 runs, which could no longer serve the table.
   *
   * @throws ServiceException VALIDATION, with a message that names no host
   */
  public void requirePolicySupport(Deadline deadline) {
    List<String> older =
        servers.others(deadline).stream()
            .filter(Peer::live)
            .map(Peer::report)
            .filter(server -> !server.details().enforcesPolicies())
            .map(Report::id)
            .toList();
    if (!older.isEmpty()) {
      throw ServiceException.validation(
          "Not every server can enforce a resource policy. Upgrade %s first (see server:list)."
              .formatted(String.join(", ", older)));
    }
  }

  private Optional<String> reachProblem(String instance, Deadline deadline) {
    Map<Reach, String> ids =
        (metadata.isShared() ? servers.running(deadline) : List.<Report>of())
            .stream()
                .collect(
                    Collectors.groupingBy(
                        server -> server.reach(instance),
                        Collectors.mapping(Report::id, Collectors.joining(", "))));
    if (ids.containsKey(Reach.NONE)) {
      return Optional.of(
          "Not every server could serve a table on '%s': it is missing, refused or failed on %s (see server:list)."
              .formatted(instance, ids.get(Reach.NONE)));
    } else if (ids.containsKey(Reach.CONNECTING)) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "Not every server can serve a table on '%s' yet: it is not connected on %s (see server:list)."
              .formatted(instance, ids.get(Reach.CONNECTING)));
    }
    return Optional.empty();
  }

  /**
   * Checks that this server sees all there is on an instance. One such as SQLite is private: each
   * server has a separate database under the same instance name.
   *
   * @return an explanation for the operator, or empty if the instance is shared or no other server
   *     is running
   */
  public Optional<String> privateInstanceProblem(String instance, Deadline deadline) {
    if (backends.isShared(instance)) {
      return Optional.empty();
    }
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease.service().hasOtherServers(deadline)
          ? Optional.of(
              "Other servers share the metadata store and would not find a table on '"
                  + instance
                  + "', which is private to each server.")
          : Optional.empty();
    }
  }
}
