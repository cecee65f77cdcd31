package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.simulator.kernel.Kernel;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.Database;
import io.stillpoint.simulator.world.Deployment;
import io.stillpoint.simulator.world.Instance;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs a staging server on a clone of the home, with whatever jobs were under way, and detaches it.
 * The server must leave the original alone throughout.
 */
final class HomeClone {
  private static final String SUBJECT = "deployment/clone";

  /** Outlasts the leases that were copied, and the wait for a silent owner of the backup store. */
  private static final Duration OBSERVATION = Duration.ofSeconds(45);

  private final Simulation simulation;
  private final Site staging;
  private final Server server;
  private final Database copy;

  /** The server crashes at the write that takes this to zero. */
  private int writesUntilCrash;

  private HomeClone(Simulation simulation, Instance home) {
    this.simulation = simulation;
    Deployment clone =
        simulation.target.deployment.cloneHome("clone" + simulation.nextValue(), home);
    staging = new Site(simulation, clone);
    server = clone.servers().get(0);
    copy = clone.databases().get(home);
    clone
        .network()
        .onCall(
            (caller, destination) ->
                forbid(
                    destination instanceof Database && destination != copy,
                    "calls another database"));
    clone.network().onWrite(this::onWrite);
  }

  static void run(Simulation simulation) {
    simulation.faults.endAll();
    if (!simulation.faults.isHomeMoving()) {
      simulation
          .target
          .call(Metadata.class, Metadata::home)
          .ifSucceeded(home -> new HomeClone(simulation, Instance.named(home)).exercise());
    }
  }

  private void exercise() {
    simulation.log("start %s on a clone of %s", server, copy.instance());
    simulation.sleep(OBSERVATION);
    use();
    writesUntilCrash = simulation.random().nextInt(30);
    detach();
    writesUntilCrash = 0;
    if (server.process().isDead()) {
      server.start();
      simulation.sleep(OBSERVATION);
      detach();
    }
    Optional<String> isolation =
        staging.call(OwnershipGuard.class, guard -> guard.outside().problem()).require();
    Violation.require(isolation.isEmpty(), Violation.Rule.LIVENESS, "Not detached: %s", isolation);
    use();
    server.process().kill();
    forbid(staging.deployment.outgoingCalls() > 0, "has called a function or a migration's source");
  }

  /** Gives triggers, archivers and backups something to do. The original's model is not told. */
  private void use() {
    for (LiveTable table : simulation.target.model.liveTables()) {
      Reply<?> put = staging.request(table.name, "PutItem", Schema.item(0, simulation.nextValue()));
      simulation.log("put into %s on the clone: %s", table, put);
      staging.request(table.name, "CreateBackup", "'BackupName':'staging'");
      if (simulation.oneIn(4)) {
        staging.request(table.name, "DeleteTable", "");
      }
    }
    simulation.sleep(OBSERVATION);
  }

  private void detach() {
    RecoverCommand command = new RecoverCommand(simulation, staging, server);
    for (Finding found : command.findings(Finding.Area.INSTANCES)) {
      found.remedies().stream()
          .filter(remedy -> found.subject().equals(SUBJECT) && remedy.name().equals("detach"))
          .forEach(remedy -> command.apply(found, remedy));
    }
  }

  private void onWrite(Object destination) {
    forbid(destination != copy, "writes to " + destination.getClass().getSimpleName());
    if (--writesUntilCrash == 0) {
      server.process().kill();
    }
  }

  /** Fails the run even from a server's fiber, whose stack then shows the culprit. */
  private static void forbid(boolean happened, String deed) {
    if (happened) {
      Kernel.current().fail(new Violation(Violation.Rule.ISOLATION, "The clone %s.", deed));
    }
  }
}
