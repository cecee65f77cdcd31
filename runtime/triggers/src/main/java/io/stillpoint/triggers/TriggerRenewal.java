package io.stillpoint.triggers;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.feature.DevelopmentInstance;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.feature.ResetListener;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.triggers.admin.Triggers;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves triggers to the new streams of the tables that a reset has replaced (DEV-1). The old
 * triggers end before the seed is loaded, so that their backlog cannot change the new tables.
 */
@Component(
    service = {},
    immediate = true)
public final class TriggerRenewal implements ResetListener {
  private static final Logger LOG = LoggerFactory.getLogger(TriggerRenewal.class);

  private final DevelopmentInstance instance;
  private final FeatureHost host;
  private final DeploymentStore store;
  private final Triggers triggers;

  /** The deleted triggers that have no successor yet. They outlast a reset that fails. */
  private final Queue<Trigger> ended = new ConcurrentLinkedQueue<>();

  @Activate
  public TriggerRenewal(
      @Reference DevelopmentInstance instance,
      @Reference FeatureHost host,
      @Reference DeploymentStore store,
      @Reference Triggers triggers) {
    this.instance = instance;
    this.host = host;
    this.store = store;
    this.triggers = triggers;
    instance.addListener(this);
  }

  /** A trigger that outlived its stream would report lost records. */
  @Override
  public void beforeClearing(Set<TableId> tables) {
    end(trigger -> tables.contains(trigger.table()));
  }

  /** Covers the tables that clients had deleted. */
  @Override
  public void afterClearing() {
    end(trigger -> !hasTable(trigger) && !hasStream(trigger));
  }

  private void end(Predicate<Trigger> obsolete) {
    for (Trigger trigger : Trigger.allOf(store.known().content())) {
      if (obsolete.test(trigger)) {
        triggers.delete(trigger.id());
        ended.add(trigger);
      }
    }
  }

  private boolean hasTable(Trigger trigger) {
    Triggers.Definition definition = trigger.definition();
    return host.registration(definition.account(), definition.table(), TableData.defaultDeadline())
        .filter(row -> row.table().equals(trigger.table()))
        .isPresent();
  }

  /** A table that was deleted on another instance keeps its stream. */
  private boolean hasStream(Trigger trigger) {
    try {
      return host.readStream(trigger.definition().account(), trigger.stream(), reader -> true);
    } catch (ServiceException e) {
      return e.type() != ErrorType.RESOURCE_NOT_FOUND;
    }
  }

  @Override
  public List<String> afterSeeding() {
    List<String> lines = new ArrayList<>();
    for (Trigger old = ended.poll(); old != null; old = ended.poll()) {
      try {
        // Clients may have written to the new table already.
        String id = triggers.create(old.definition(), new Triggers.Start.TrimHorizon());
        lines.add(id + " replaces " + old.id() + ".");
      } catch (AdminException e) {
        // Test harnesses do not show the response of a reset that succeeds.
        LOG.warn(
            "The reset has deleted {}. To keep a trigger, put its tables and stream in the seed. {}",
            old.id(),
            e.getMessage());
        lines.add("Deleted " + old.id() + ". " + e.getMessage());
      }
    }
    return lines;
  }

  @Deactivate
  void close() {
    instance.removeListener(this);
  }
}
