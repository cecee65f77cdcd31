package io.stillpoint.simulator.step;

import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.DisasterRecovery.CutSummary;
import io.stillpoint.backup.admin.DisasterRecovery.Group;
import io.stillpoint.backup.admin.DisasterRecovery.GroupRequest;
import io.stillpoint.simulator.kernel.SimulatedProcess;
import io.stillpoint.simulator.model.ExpectedItems;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.model.Violation.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Restores the archived tables of an account to one cut, under new names. Single-use. */
final class GroupRestores {
  /** The copies stay, and each table slows the run down. */
  private static final int MAX_TABLES = 5;

  private final Simulation simulation;
  private final Site site;
  private final String account;
  private final String suffix;
  private final List<LiveTable> sources;

  /** What the copies had when they were first read, by their sources. */
  private final Map<LiveTable, Items> copies = new LinkedHashMap<>();

  GroupRestores(Simulation simulation, String account) {
    this.simulation = simulation;
    this.account = account;
    site = simulation.target;
    suffix = "Copy" + simulation.nextValue();
    sources =
        site.model.liveTables().stream()
            .filter(table -> table.name.account().equals(account))
            .filter(table -> table.restorableFrom.isPresent())
            .toList();
  }

  void run() {
    if (site.model.tables.size() > MAX_TABLES) {
      return;
    }
    simulation.clients().transactAcrossTables();
    List<String> names =
        simulation.oneIn(3) ? List.of() : sources.stream().map(table -> table.name.name()).toList();
    Instant time = simulation.oneIn(2) ? null : anyPastTime();
    Duration wanted = time == null ? simulation.now() : sinceStart(time);
    Reply<Group> first = start(names, time);
    Reply<Group> last = first;
    if (!first.succeeded()) {
      simulation.sleep(Duration.ofSeconds(simulation.random().nextInt(10)));
      last = start(names, timeOfAnyCopy().orElse(time));
    }
    if (last.succeeded()) {
      Duration cut = sinceStart(last.value().cut().time());
      Violation.require(
          (time == null || cut.compareTo(wanted) <= 0)
              && (simulation.faults.hadWrongClock()
                  || cut.plus(BackupCommands.MAX_LAG).compareTo(wanted) >= 0),
          Rule.COPY,
          "%s is not of the requested time",
          last.value());
      expectCopies(last.value(), first.succeeded());
    }
    // An interrupted request for all may also have begun to copy a deleted table.
    site.model.allTables.stream()
        .filter(table -> !first.succeeded() && table.name.account().equals(account))
        .map(table -> new TableName(account, table.name.name() + suffix))
        .filter(copy -> !site.model.tables.containsKey(copy))
        .forEach(copy -> expect(copy, Optional.empty(), ExpectedItems.NONE));
  }

  /** Returns null if no time is known to be in all archives, with right clocks. */
  private Instant anyPastTime() {
    long first =
        Collections.max(sources.stream().map(table -> table.restorableFrom.get()).toList())
            .toMillis();
    long last = simulation.faults.firstWrongClock().orElse(simulation.now()).toMillis();
    return first + 1 < last
        ? SimulatedProcess.START.plusMillis(simulation.random().nextLong(first + 1, last))
        : null;
  }

  private Reply<Group> start(List<String> names, Instant time) {
    var request =
        new GroupRequest(account, names, time, suffix, simulation.anyInstance().toString());
    return simulation.command(
        "backup:restore " + request,
        () -> site.call(DisasterRecovery.class, recovery -> recovery.restoreGroup(request)));
  }

  /** Finds out which cut an interrupted command has chosen. */
  private Optional<Instant> timeOfAnyCopy() {
    return sources.stream()
        .map(table -> new TableName(account, table.name.name() + suffix))
        .map(copy -> site.request(copy, "DescribeTable", ""))
        .filter(Reply::succeeded)
        .map(reply -> reply.value().findPath("RestoreDateTime").asDouble())
        .map(seconds -> Instant.ofEpochMilli(Math.round(seconds * 1_000)))
        .findFirst();
  }

  /** Only the first answer has a job for each copy. */
  private void expectCopies(Group group, boolean isFirstAnswer) {
    Map<String, ExpectedItems> expected = new LinkedHashMap<>();
    sources.forEach(table -> expected.put(table.name.name() + suffix, partOf(group.cut(), table)));
    Violation.require(
        group.tables().containsAll(expected.keySet()), Rule.COPY, "%s omits a table", group);
    for (int i = 0; i < group.tables().size(); i++) {
      String name = group.tables().get(i);
      expect(
          new TableName(account, name),
          isFirstAnswer ? Optional.of(group.jobs().get(i)) : Optional.empty(),
          expected.getOrDefault(name, ExpectedItems.NONE));
    }
  }

  private ExpectedItems partOf(CutSummary cut, LiveTable source) {
    Duration time = sinceStart(cut.time());
    Duration from = simulation.faults.earliestTimeShownAs(time).minus(BackupCommands.PRECISION);
    String subject = "The copy of " + source + " in " + cut;
    ExpectedItems alone =
        simulation.faults.hadWrongClock()
            ? ExpectedItems.mixOf(subject, source.versions.between(from, simulation.now()))
            : ExpectedItems.oneOf(
                subject, source.versions.between(from, time.plus(BackupCommands.PRECISION)));
    return items -> {
      alone.check(items);
      copies.put(source, items);
      site.model.checkCut(copies, cut.exact());
    };
  }

  private void expect(TableName copy, Optional<String> job, ExpectedItems expected) {
    site.model.add(copy, new Table.Creating(job.isPresent(), job, expected, Map.of()));
  }

  private static Duration sinceStart(Instant time) {
    return Duration.between(SimulatedProcess.START, time);
  }
}
