package io.stillpoint.simulator.step;

import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.model.Violation.Rule;
import io.stillpoint.simulator.world.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares a calm deployment with its model, and resolves all that the model was unsure about. */
record Audit(Simulation simulation, Site site) {
  void run() {
    List<TableName> listed = listTables(site);
    List<String> failedJobs =
        site.call(Jobs.class, Jobs::list).require().stream()
            .filter(job -> job.stage() == JobState.Stage.FAILED)
            .map(JobSummary::id)
            .toList();
    listed.forEach(name ->
        Violation.require(
            site.model.tables.containsKey(name),
            Rule.EFFECT,
            "%s exists, but was refused or deleted",
            name));
    for (TableName name : List.copyOf(site.model.tables.keySet())) {
      if (listed.contains(name)) {
        auditPresent(name);
      } else {
        auditAbsent(name, failedJobs);
      }
    }
    for (String id : site.model.startedBackups.keySet()) {
      Violation.require(
          failedJobs.contains(id),
          Rule.EFFECT,
          "The backup %s has neither completed nor failed",
          id);
    }
    site.model.startedBackups.clear();
    new BackupCommands(simulation, site).auditDeleted();
    for (TableVerifier.Summary result :
        site.call(TableVerifier.class, TableVerifier::list).require()) {
      Violation.require(result.mismatches() == 0, Rule.INDEX, "A verification found %s", result);
    }
    site.deployment.servers().forEach(new ServerCommands(simulation, site)::auditKeys);
    site.deployment.servers().forEach(new ServerCommands(simulation, site)::auditOperators);
    site.deployment.servers().forEach(new RoleCommands(simulation, site)::audit);
    site.deployment.servers().forEach(new ServerCommands(simulation, site)::auditHome);
    new StoredValues(simulation, site).audit();
    new PluginCommands(simulation, site).audit();
    new TriggerCommands(simulation, site).auditDeleted();
  }

  static List<TableName> listTables(Site site) {
    List<TableName> names = new ArrayList<>();
    for (String account : TableName.ACCOUNTS) {
      site.request(account, "ListTables", "{}")
          .require()
          .get("TableNames")
          .forEach(name -> names.add(new TableName(account, name.asText())));
    }
    return names;
  }

  private void auditAbsent(TableName name, List<String> failedJobs) {
    Table table = site.model.tables.remove(name);
    boolean mustExist =
        table instanceof LiveTable
            || (table instanceof Table.Creating creating
                && creating.acknowledged()
                && creating.job().filter(failedJobs::contains).isEmpty())
            || (table instanceof Table.Migrating migrating && migrating.acknowledged());
    Violation.require(!mustExist, Rule.EFFECT, "%s is missing", name);
  }

  private void auditPresent(TableName name) {
    if (site.model.tables.get(name) instanceof Table.Deleting deleting) {
      site.model.tables.put(
          name,
          deleting
              .survivor()
              .orElseThrow(() -> new Violation(Rule.EFFECT, "%s was not deleted", name)));
    }
    Table table = site.model.tables.get(name);
    if (table instanceof LiveTable live) {
      auditSettings(live);
      auditPlacement(live);
      auditData(live);
    } else {
      Violation.require(table instanceof Table.Migrating, Rule.LIVENESS, "%s cannot be read", name);
      new MigrationCommands(simulation, site).audit(name);
    }
  }

  private void auditSettings(LiveTable table) {
    for (Setting setting : Setting.values()) {
      boolean on = Schema.isOn(site, table.name, setting).require();
      Violation.require(
          table.settings.getOrDefault(setting, on) == on,
          Rule.EFFECT,
          "%s of %s is %s",
          setting,
          table,
          on ? "on" : "off");
      table.settings.put(setting, on);
    }
    if (table.has(Setting.RECOVERY)) {
      // A restart and a cutover each make the archiver wait, which can outlast the settling.
      boolean mayTrail = table.archived.isPresent() && table.location.isEmpty();
      if (!mayTrail) {
        table.archived = Optional.of(simulation.now());
      }
      table.restorableFrom = table.restorableFrom.or(() -> Optional.of(simulation.now()));
    }
  }

  private void auditPlacement(LiveTable table) {
    Instance serving =
        Instance.named(
            site.call(
                    Tables.class,
                    tables -> tables.instanceOf(table.name.account(), table.name.name()))
                .require());
    List<SwapSummary> swaps =
        site.call(Swaps.class, Swaps::list).require().stream()
            .filter(swap -> table.name.equals(new TableName(swap.account(), swap.table())))
            .toList();
    boolean explained = swaps.stream().anyMatch(swap -> !swap.problem().isEmpty());
    Violation.require(
        explained || table.destination.orElse(serving) == serving,
        Rule.EFFECT,
        "%s is still on %s",
        table,
        serving);
    boolean ended = swaps.stream().allMatch(swap -> swap.state() == SwapSummary.State.ENDED);
    Violation.require(
        ended || explained || !table.swapMustEnd,
        Rule.EFFECT,
        "The swap of %s has not ended",
        table);
    table.forgetPlacement();
    table.location = Optional.of(serving);
    table.instances.clear();
    table.instances.add(serving);
    swaps.stream()
        .filter(swap -> swap.state() == SwapSummary.State.CUT_OVER)
        .flatMap(swap -> Stream.of(swap.servingInstance(), swap.otherInstance()))
        .map(Instance::named)
        .forEach(table.instances::add);
  }

  private void auditData(LiveTable table) {
    Clients clients = new Clients(simulation, site);
    clients.scan(table).require();
    table.unexpired.values().removeIf(until -> until.compareTo(simulation.now()) < 0);
    for (long id : table.unexpired.keySet()) {
      Violation.require(
          clients.hasExpiring(table, id).require(),
          Rule.ITEMS,
          "Item %d of %s has expired early",
          id,
          table);
    }
    if (table.has(Setting.INDEX)) {
      IntStream.range(0, Schema.INDEX_KEYS)
          .forEach(key -> clients.queryIndex(table, key).require());
    }
    if (table.has(Setting.STREAM)) {
      new Streams(simulation, site).consume(table).require();
      new TriggerCommands(simulation, site).audit(table);
    }
  }
}
