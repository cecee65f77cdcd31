package io.stillpoint.console.command;

import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.Quarantine;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.plugins.Plugins;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * The engine's services, which come and go with its bundle, for every command. A method throws
 * {@link CommandException} while its service is not there. Any thread.
 */
@Component(service = Engine.class)
public final class Engine {
  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Tables tables;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Backends backends;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Snapshots snapshots;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Poller poller;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Plugins plugins;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Quarantine quarantine;

  @Reference(
      cardinality = ReferenceCardinality.OPTIONAL,
      policyOption = ReferencePolicyOption.GREEDY)
  private volatile Swaps swaps;

  /** For Declarative Services, which sets the services while they are there. */
  public Engine() {}

  /** With some of them; null for each that is away. */
  Engine(Tables tables, Backends backends, Snapshots snapshots, Poller poller) {
    this.tables = tables;
    this.backends = backends;
    this.snapshots = snapshots;
    this.poller = poller;
  }

  /** With swaps, and tables or none. */
  Engine(Swaps swaps, Tables tables) {
    this.swaps = swaps;
    this.tables = tables;
  }

  Tables tables() {
    return required(tables);
  }

  Backends backends() {
    return required(backends);
  }

  Snapshots snapshots() {
    return required(snapshots);
  }

  Poller poller() {
    return required(poller);
  }

  Swaps swaps() {
    return required(swaps);
  }

  Plugins plugins() {
    return required(plugins);
  }

  Quarantine quarantine() {
    return required(quarantine);
  }

  /** For what goes on without them. */
  Optional<Tables> tablesIfThere() {
    return Optional.ofNullable(tables);
  }

  /** For what goes on without them. */
  Optional<Backends> backendsIfThere() {
    return Optional.ofNullable(backends);
  }

  /** For what goes on without it. */
  Optional<Poller> pollerIfThere() {
    return Optional.ofNullable(poller);
  }

  /** For what goes on without them. */
  Optional<Plugins> pluginsIfThere() {
    return Optional.ofNullable(plugins);
  }

  private static <S> S required(S service) {
    if (service == null) {
      throw CommandException.failed(
          "The engine is not running in this server, so there is nothing to ask. The server's log"
              + " (log/stillpoint.log in its data folder) says why.");
    }
    return service;
  }
}
