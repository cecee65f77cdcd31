package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Finding;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Model;
import io.stillpoint.simulator.model.StreamConsumer;
import io.stillpoint.simulator.model.TableVersions;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Creates triggers, attends to them as an operator would, and checks what their functions have got.
 */
record TriggerCommands(Simulation simulation, Site site) {
  /** Covers an outage of the function, a takeover and the longest backoff. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Ends the URL of a function whose trigger has {@link #NO_INSERTS}. */
  private static final String FILTERED = "/filtered";

  private static final String NO_INSERTS = "{\"eventName\":[\"MODIFY\",\"REMOVE\"]}";

  /** Gives a table a trigger in place of the one that it has, and records to deliver. */
  void replace(LiveTable table) {
    table.trigger.ifPresent(old -> simulation.prepare(() -> delete(old.id(), old.url())));
    boolean filtered = simulation.random().nextBoolean();
    var definition =
        new Triggers.Definition(
            table.name.account(),
            table.name.name(),
            "http://function/" + simulation.nextValue() + (filtered ? FILTERED : ""),
            "",
            simulation.random().nextInt(1, 8),
            Duration.ofSeconds(10),
            "",
            0,
            filtered ? List.of(NO_INSERTS) : List.of(),
            Duration.ofSeconds(
                simulation.random().nextBoolean() ? 0 : simulation.random().nextInt(1, 30)),
            simulation.random().nextBoolean() ? Optional.of(1) : Optional.empty());
    Reply<String> reply =
        simulation.command(
            "trigger:create " + table,
            () ->
                site.call(
                    Triggers.class,
                    triggers -> triggers.create(definition, new Triggers.Start.Latest())));
    table.trigger =
        reply.succeeded()
            ? Optional.of(new LiveTable.Trigger(reply.value(), definition.url(), simulation.now()))
            : Optional.empty();
    // The plan's own writes are too sparse to fill a batch, or to keep several shards busy.
    for (int left = simulation.random().nextInt(40); left > 0; left--) {
      new Clients(simulation, site).write(table);
    }
  }

  private void delete(String id, String url) {
    site.model.abandonedTriggers.add(id);
    simulation
        .remedy(
            "trigger:delete " + id, () -> site.run(Triggers.class, triggers -> triggers.delete(id)))
        .ifSucceeded(done ->
            site.model.deletedTriggers.add(new Model.DeletedTrigger(id, url, simulation.now())));
  }

  /** Follows the remedy that a trigger names. */
  void attend(Triggers.Summary trigger) {
    String problem = trigger.problem().orElse("");
    if (problem.contains("trigger:delete")) {
      delete(trigger.id(), trigger.definition().url());
    } else if (problem.contains("Run recover")) {
      RecoverCommand command = new RecoverCommand(simulation, site, site.anyServer());
      command.findings(Finding.Area.TRIGGERS).stream()
          .filter(found -> found.subject().endsWith(trigger.id()))
          .forEach(found -> settle(command, trigger, found));
    }
  }

  private void settle(RecoverCommand command, Triggers.Summary trigger, Finding found) {
    // No audit waits for a trigger that a command with an unknown outcome has left behind.
    Optional<LiveTable> table = tableOf(trigger);
    boolean dayHasPassed = simulation.now().compareTo(StreamDefinition.RETENTION) > 0;
    Finding.Remedy remedy = simulation.pick(found.remedies()).orElseThrow();
    Violation.require(
        simulation.damageCount() > 0 || (table.isEmpty() && dayHasPassed),
        Violation.Rule.STREAM,
        "Nothing was destroyed, but: %s",
        found.problem());
    switch (remedy.name()) {
      case "acknowledge" -> {}
      case "skip-gap" -> {
        Violation.require(
            dayHasPassed, Violation.Rule.STREAM, "%s has a gap, but nothing has expired", trigger);
        table.ifPresent(live -> live.trigger = live.trigger.map(this::withoutExpiredChanges));
      }
      default -> site.model.abandonedTriggers.add(trigger.id());
    }
    command.apply(found, remedy);
  }

  /** Checks that no deleted trigger is back, and that none has called its function since. */
  void auditDeleted() {
    List<Triggers.Summary> listed = site.call(Triggers.class, Triggers::list).require();
    for (Model.DeletedTrigger deleted : site.model.deletedTriggers) {
      Violation.require(
          listed.stream().noneMatch(each -> each.id().equals(deleted.id())),
          Violation.Rule.EFFECT,
          "%s is back",
          deleted);
      Duration lastCall = site.deployment.functions().lastCallOf(deleted.url());
      Violation.require(
          !simulation.hasSettledBetween(deleted.time(), lastCall),
          Violation.Rule.STREAM,
          "%s has called its function at %s",
          deleted,
          lastCall);
    }
  }

  private Optional<LiveTable> tableOf(Triggers.Summary trigger) {
    return site.model.liveTables().stream()
        .filter(table -> table.trigger.filter(known -> known.id().equals(trigger.id())).isPresent())
        .findAny();
  }

  private LiveTable.Trigger withoutExpiredChanges(LiveTable.Trigger trigger) {
    Duration oldest = simulation.now().minus(StreamDefinition.RETENTION);
    return new LiveTable.Trigger(
        trigger.id(), trigger.url(), Collections.max(List.of(trigger.since(), oldest)));
  }

  /**
   * Waits until the function of a table's trigger, if any, has all matching changes, each item's in
   * order.
   */
  void audit(LiveTable table) {
    Set<String> overloaded = site.deployment.functions().overloaded();
    Violation.require(
        overloaded.isEmpty(),
        Violation.Rule.STREAM,
        "A server has made too many calls at once to %s",
        overloaded);
    Duration end = simulation.now().plus(PATIENCE);
    while (table.trigger.isPresent()) {
      LiveTable.Trigger trigger = table.trigger.get();
      List<TableVersions.ItemChange> received =
          site.deployment.functions().recordsOf(trigger.url()).stream()
              .flatMap(record -> Streams.changeOf(record).stream())
              .toList();
      Predicate<TableVersions.ItemChange> wanted =
          change -> !trigger.url().endsWith(FILTERED) || change.before() != Items.ABSENT;
      Violation.require(
          received.stream().allMatch(wanted),
          Violation.Rule.STREAM,
          "%s has ignored its filter: %s",
          trigger,
          received);
      try {
        new StreamConsumer(trigger.id(), trigger.since(), Map.of(), received, false)
            .requireComplete(table.versions, wanted);
        return;
      } catch (Violation incomplete) {
        List<Triggers.Summary> listed = site.call(Triggers.class, Triggers::list).require();
        // Damage can take the stream. The operator is then told, and gives up the trigger.
        if (simulation.damageCount() > 0 && site.model.abandonedTriggers.contains(trigger.id())) {
          return;
        } else if (simulation.now().compareTo(end) > 0) {
          throw incomplete;
        }
        listed.forEach(this::attend);
        simulation.sleep(Duration.ofSeconds(2));
      }
    }
  }
}
