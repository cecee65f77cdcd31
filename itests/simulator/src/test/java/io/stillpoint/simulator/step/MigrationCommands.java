package io.stillpoint.simulator.step;

import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.simulator.model.ExpectedItems;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Migrates the source deployment's table, and compares the copies with the source's model. */
record MigrationCommands(Simulation simulation, Site site) {
  private static final int QUIET_SECONDS = 2;

  void start(TableName name) {
    String instance = simulation.anyInstance().toString();
    // A rate makes the first copy last for seconds.
    long rate = simulation.oneIn(2) ? 0 : 3;
    var request =
        new Migrations.Request(
            name.account(),
            List.of(simulation.sourceTable().name.name()),
            name.name(),
            instance,
            "http://127.0.0.1:1",
            "",
            "us-east-1",
            "",
            "",
            rate,
            "");
    Reply<List<Migrations.Plan>> reply =
        simulation.command(
            "migration:start --as %s --on %s --rate %d".formatted(name, instance, rate),
            () -> site.call(Migrations.class, migrations -> migrations.start(request)));
    if (reply.mayHaveApplied()) {
      boolean started = reply.succeeded() && reply.value().get(0).blocker().isEmpty();
      site.model.add(name, new Table.Migrating(started, Optional.empty()));
    }
  }

  /** Lets the application make its last write first, which a fault follows half of the time. */
  void finish(TableName name) {
    Site source = simulation.source.orElseThrow();
    if (simulation.oneIn(2)) {
      simulation.faults.arm(simulation.pick(Fault.TEMPORARY).orElseThrow());
      simulation.faults.strikeAfterWrite(source, simulation.sourceTable());
    } else {
      new Clients(simulation, source).write(simulation.sourceTable());
    }
    var before = (Table.Migrating) site.model.tables.get(name);
    // While the copy only follows, no earlier request to finish can excuse a missing write.
    boolean following = stateOf(name).value() == Migrations.State.FOLLOWING;
    Duration requested =
        following ? simulation.now() : before.finishRequested().orElse(simulation.now());
    site.model.tables.put(name, new Table.Migrating(before.acknowledged(), Optional.of(requested)));
    simulation.command(
        "migration:finish " + name,
        () ->
            site.run(
                Migrations.class,
                migrations ->
                    migrations.finish(name.account(), name.name(), QUIET_SECONDS, false)));
    // The shell's command waits for the result, unless the operator interrupts it.
    if (!simulation.oneIn(4)) {
      simulation.sleep(Duration.ofSeconds(2 * QUIET_SECONDS));
    }
  }

  private Reply<Migrations.State> stateOf(TableName name) {
    return site.call(
        Migrations.class, migrations -> migrations.find(name.account(), name.name()).state());
  }

  void abort(TableName name) {
    Table before = site.model.tables.get(name);
    Reply<?> reply =
        simulation.command(
            "migration:abort " + name,
            () ->
                site.run(
                    Migrations.class, migrations -> migrations.abort(name.account(), name.name())));

    if (reply.succeeded()) {
      site.model.tables.put(name, new Table.Deleting(Optional.empty()));
    } else if (before instanceof Table.Migrating migrating) {
      site.model.tables.put(name, new Table.Migrating(false, migrating.finishRequested()));
    }
  }

  /** Notices the migrations that have finished. */
  void refresh() {
    for (TableName name : site.model.names(Table.Migrating.class)) {
      ((Table.Migrating) site.model.tables.get(name))
          .finishRequested()
          .ifPresent(requested -> adoptIfFinished(name, requested));
    }
  }

  private void adoptIfFinished(TableName name, Duration requested) {
    if (stateOf(name).value() == Migrations.State.FINISHED) {
      LiveTable source = simulation.sourceTable();
      ExpectedItems expected =
          ExpectedItems.mixOf(
              "The migrated table " + name, source.versions.between(requested, simulation.now()));
      new TableCommands(simulation, site).adopt(name, expected, source.settings);
    }
  }

  /** Checks a copy that says that it has caught up with its idle source. */
  void audit(TableName name) {
    ExpectedItems.oneOf("The following copy " + name, simulation.sourceTable().versions.current())
        .check(new Clients(simulation, site).readAll(name).require());
    site.model.tables.put(name, new Table.Migrating(true, Optional.empty()));
  }
}
