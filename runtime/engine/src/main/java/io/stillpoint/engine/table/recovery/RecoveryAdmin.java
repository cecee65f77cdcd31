package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Recovery;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Explains disagreements to the operator and validates the chosen remedy. */
@Component(service = Recovery.class)
public final class RecoveryAdmin implements Recovery {
  private static final String STATUS_COMMAND = "recover";

  private static final Duration ADMISSION_POLL_INTERVAL = Duration.ofMillis(10);

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final ServerRegistry servers;
  private final Timelines timelines;
  private final NameRegistry registry;
  private final PlacementRules placementRules;
  private final Inventory inventory;
  private final TableDirectory tables;

  @Activate
  public RecoveryAdmin(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference ServerRegistry servers,
      @Reference Timelines timelines,
      @Reference NameRegistry registry,
      @Reference PlacementRules placementRules,
      @Reference Inventory inventory,
      @Reference TableDirectory tables) {
    this.backends = backends;
    this.metadata = metadata;
    this.servers = servers;
    this.timelines = timelines;
    this.registry = registry;
    this.placementRules = placementRules;
    this.inventory = inventory;
    this.tables = tables;
  }

  @Override
  public Acceptance accept(String instance, boolean discardWrites) {
    return AdminErrors.translate(
        "backend:list",
        () -> {
          if (backends.admission().refusal(instance).isPresent()) {
            choose(instance, discardWrites);
            return Acceptance.CHOSEN;
          }
          // Also fails if the instance is not serving.
          backends.lease(instance).close();
          if (timelines.unacknowledgedRollback(instance).isEmpty()) {
            return Acceptance.UNCHANGED;
          }
          timelines.acknowledge(instance, defaultDeadline());
          return Acceptance.ACKNOWLEDGED;
        });
  }

  private void choose(String instance, boolean discardWrites) {
    // The store of a refused home is a copy too, and says nothing about the other servers.
    if (!metadata.isHome(instance) && servedOnlyElsewhere().containsKey(instance)) {
      throw new AdminException(
          ("Another server serves '%s' from its registered database (see server:list). Correct this"
                  + " server's files in etc/. To abandon that database instead, first stop the"
                  + " servers that use it.")
              .formatted(instance));
    } else if (!discardWrites) {
      throw new AdminException(
          "The database of '%s' may lack acknowledged writes. Add --discard-writes to serve it anyway."
              .formatted(instance));
    }
    timelines.choose(instance, defaultDeadline());
    if (!Wait.until(
        defaultDeadline(), ADMISSION_POLL_INTERVAL, () -> backends.isServing(instance))) {
      throw new AdminException(
          "The database was accepted, but '%1$s' does not serve yet. See instance:diag %1$s."
              .formatted(instance));
    }
  }

  /** Returns the instances that this server cannot check, each with a server that can. */
  private Map<String, String> servedOnlyElsewhere() {
    Map<String, String> elsewhere = new TreeMap<>();
    for (ServerRegistry.Report server : servers.running(defaultDeadline())) {
      server.serving().stream()
          .filter(instance -> !backends.isServing(instance))
          .forEach(instance -> elsewhere.put(instance, server.id()));
    }
    return elsewhere;
  }
}
