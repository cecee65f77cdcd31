package io.stillpoint.simulator.step;

import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.simulator.kernel.SimulatedProcess;
import io.stillpoint.simulator.model.ExpectedItems;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Model;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.model.Violation.Rule;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Backs tables up and restores them, and tells the model what each restore must give. */
record BackupCommands(Simulation simulation, Site site) {
  /** "Latest" is refused for an archive that trails by a minute. */
  static final Duration MAX_LAG = Duration.ofSeconds(70);

  /** Restore times are given in milliseconds. */
  static final Duration PRECISION = Duration.ofMillis(2);

  Reply<String> backUp(LiveTable table) {
    return backUp(table, 0);
  }

  /** Backs up so slowly that transactions fall between the pages, and restores the result. */
  void backUpDuringWrites(LiveTable table) {
    Clients clients = simulation.clients();
    for (int i = 0; i < 4; i++) {
      clients.transact(table);
    }
    Reply<String> started = backUp(table, 2);
    for (int second = 0; second < 20; second++) {
      clients.transact(table);
      simulation.sleep(Duration.ofSeconds(1));
    }
    refresh();
    site.model.backups.stream()
        .filter(backup -> backup.id().equals(started.value()))
        .findAny()
        .ifPresent(backup ->
            simulation.freeName(backup.account()).ifPresent(name -> restore(backup, name)));
  }

  /** Deletes a new backup, so that all that the model expects of the other backups still holds. */
  void backUpAndDelete(LiveTable table) {
    backUp(table)
        .ifSucceeded(id -> {
          site.model.startedBackups.remove(id);
          simulation.sleep(Duration.ofSeconds(10));
          simulation
              .command(
                  "backup:delete " + id,
                  () ->
                      site.call(
                          Backups.class,
                          backups -> {
                            backups.delete(id);
                            return id;
                          }))
              .ifSucceeded(site.model.deletedBackups::add);
        });
  }

  /** Checks that the deleted backups are gone, which they are not if their jobs were refused. */
  void auditDeleted() {
    if (!site.model.deletedBackups.isEmpty()) {
      for (BackupSummary backup : site.call(Backups.class, Backups::list).require()) {
        Violation.require(
            !site.model.deletedBackups.contains(backup.id()),
            Rule.EFFECT,
            "The backup %s was not deleted",
            backup.id());
      }
      site.model.deletedBackups.clear();
    }
  }

  /**
   * Writes to a sleeping table and kills a server. If that was the writer, only its notice wakes
   * the others.
   */
  void restoreAfterWakeUp(LiveTable table, TableName target) {
    simulation.sleep(Duration.ofMinutes(1));
    simulation.clients().transact(table);
    Server victim = site.anyServer();
    simulation.log("kill %s", victim);
    victim.process().kill();
    simulation.sleep(MAX_LAG.plusSeconds(5));
    restoreLatest(table, target);
    if (simulation.faults.damage().isEmpty()) {
      victim.start();
    }
  }

  private Reply<String> backUp(LiveTable table, long rate) {
    Duration requested = simulation.now();
    Reply<String> reply =
        simulation.command(
            "backup:create " + table,
            () ->
                site.call(
                    Backups.class,
                    backups ->
                        backups.create(
                            table.name.account(),
                            table.name.name(),
                            "backup" + simulation.nextValue(),
                            rate)));
    reply.ifSucceeded(
        id -> site.model.startedBackups.put(id, new Model.StartedBackup(table, requested)));
    return reply;
  }

  /** Notices the backups that have become available. */
  void refresh() {
    if (!site.model.startedBackups.isEmpty()) {
      site.call(Backups.class, Backups::list)
          .ifSucceeded(listed ->
              listed.stream()
                  .filter(backup -> backup.state() == BackupSummary.State.AVAILABLE)
                  .filter(backup -> site.model.startedBackups.containsKey(backup.id()))
                  .forEach(this::complete));
    }
  }

  private void complete(BackupSummary backup) {
    Model.StartedBackup started = site.model.startedBackups.remove(backup.id());
    LiveTable table = started.table();
    List<Items> versions = table.versions.between(started.requested(), simulation.now());
    String subject = "The backup " + backup.id();
    ExpectedItems expected =
        backup.consistency().orElseThrow() != BackupSummary.Consistency.LOGICAL_COPY
            ? ExpectedItems.oneOf(subject, versions)
            : ExpectedItems.mixOf(subject, versions);
    site.model.backups.add(
        new Model.Backup(
            backup.id(), backup.account(), expected, restoredSettings(table, started.requested())));
    table.backedUp = Optional.of(started.requested());
  }

  /** A restore keeps only the index. That is known if it was settled by the given time. */
  private Map<Setting, Boolean> restoredSettings(LiveTable source, Duration time) {
    Map<Setting, Boolean> settings = TableCommands.allOff();
    settings.remove(Setting.INDEX);
    if (simulation.hasSettledBetween(source.reconfigured, time)) {
      settings.put(Setting.INDEX, source.has(Setting.INDEX));
    }
    return settings;
  }

  void restoreAnyBackup() {
    simulation
        .pick(site.model.backups)
        .ifPresent(backup ->
            simulation.freeName(backup.account()).ifPresent(name -> restore(backup, name)));
  }

  Reply<String> restore(Model.Backup backup, TableName target) {
    String instance = simulation.anyInstance().toString();
    Reply<String> reply =
        simulation.command(
            "backup:restore %s %s --on %s".formatted(backup.id(), target, instance),
            () ->
                site.call(
                    Backups.class,
                    backups -> backups.restore(backup.id(), target.name(), instance)));
    expect(target, reply, backup.expected(), backup.settings());
    return reply;
  }

  Reply<String> restoreLatest(LiveTable table, TableName target) {
    Duration oldest = table.archived.orElseThrow();
    if (!simulation.faults.hadWrongClock()) {
      oldest = Collections.max(List.of(oldest, simulation.now().minus(MAX_LAG)));
    }
    List<Items> versions = table.versions.between(oldest, simulation.now());
    return restoreArchive(table, target, null, subject -> ExpectedItems.oneOf(subject, versions));
  }

  /** Times are only as exact as the clocks, so this is left out once a clock has been wrong. */
  void restoreToAnyTime(LiveTable table, TableName target) {
    Duration first = table.restorableFrom.orElseThrow();
    Duration last = simulation.faults.firstWrongClock().orElse(simulation.now());
    if (first.toMillis() + 1 < last.toMillis()) {
      Duration time =
          Duration.ofMillis(simulation.random().nextLong(first.toMillis() + 1, last.toMillis()));
      // A clock that is set back dates later writes before the time, and in another order.
      boolean repeated = simulation.faults.mayHaveRepeated(time.plus(PRECISION));
      Duration newest = repeated ? simulation.now() : time.plus(PRECISION);
      List<Items> versions = table.versions.between(time.minus(PRECISION), newest);
      restoreArchive(
          table,
          target,
          SimulatedProcess.START.plus(time),
          subject ->
              repeated
                  ? ExpectedItems.mixOf(subject, versions)
                  : ExpectedItems.oneOf(subject, versions));
    }
  }

  /** Restores to a time, or to the latest if that is null. */
  private Reply<String> restoreArchive(
      LiveTable table,
      TableName target,
      Instant time,
      Function<String, ExpectedItems> expectation) {
    String instance = simulation.anyInstance().toString();
    String command =
        "backup:restore %s %s --time %s --on %s"
            .formatted(table, target, Objects.toString(time, "latest"), instance);
    Reply<String> reply =
        simulation.command(
            command,
            () ->
                site.call(
                    DisasterRecovery.class,
                    recovery ->
                        recovery.restoreToTime(
                            target.account(),
                            table.name.name(),
                            time,
                            null,
                            target.name(),
                            instance)));
    expect(
        target,
        reply,
        expectation.apply("The result of " + command),
        restoredSettings(table, simulation.now()));
    return reply;
  }

  /** Must leave the existing tables alone. Any free name may get a table. */
  void restoreDeletedTables() {
    if (site.model.liveTables().size() == site.model.tables.size()) {
      var request =
          new DisasterRecovery.Request(site.deployment.store().lastDeployment(), null, null, true);
      Reply<DisasterRecovery.Plan> reply =
          simulation.command(
              "backup:restore --all --deleted",
              () -> site.call(DisasterRecovery.class, recovery -> recovery.start(request)));
      List<DisasterRecovery.TableStep> steps =
          reply.succeeded() ? reply.value().tables() : List.of();
      site.model.formerNames().forEach(name -> expectEarlierTable(name, steps));
    }
  }

  private void expectEarlierTable(TableName name, List<DisasterRecovery.TableStep> steps) {
    Optional<String> job =
        steps.stream()
            .filter(step ->
                step.action() == DisasterRecovery.Action.RESTORING
                    && name.equals(new TableName(step.account(), step.table())))
            .map(DisasterRecovery.TableStep::job)
            .findAny();
    List<Items> versions =
        site.model.allTables.stream()
            .filter(table -> table.name.equals(name))
            .flatMap(table -> table.versions.between(Duration.ZERO, simulation.now()).stream())
            .toList();
    site.model.add(
        name,
        new Table.Creating(
            job.isPresent(),
            job,
            ExpectedItems.mixOf("The undeleted table " + name, versions),
            Map.of()));
  }

  private void expect(
      TableName target,
      Reply<String> reply,
      ExpectedItems expected,
      Map<Setting, Boolean> settings) {
    if (reply.mayHaveApplied()) {
      site.model.add(
          target,
          new Table.Creating(
              reply.succeeded(), Optional.ofNullable(reply.value()), expected, settings));
    }
  }
}
