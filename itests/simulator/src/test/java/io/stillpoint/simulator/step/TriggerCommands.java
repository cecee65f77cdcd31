package io.stillpoint.simulator.step;

import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.StreamConsumer;
import io.stillpoint.simulator.model.TableVersions;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates triggers, attends to them as an operator would, and checks what their functions have got.
 */
record TriggerCommands(Simulation simulation, Site site) {
  /** Covers an outage of the function, a takeover and the longest backoff. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Gives a table a trigger in place of the one that it has. */
  void replace(LiveTable table) {
    table.trigger.ifPresent(old -> simulation.prepare(() -> delete(old.id())));
    var definition =
        new Triggers.Definition(
            table.name.account(),
            table.name.name(),
            "http://function/" + simulation.nextValue(),
            "",
            simulation.random().nextInt(1, 8),
            Duration.ofSeconds(10),
            "",
            0);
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
  }

  private void delete(String id) {
    simulation.remedy(
        "trigger:delete " + id, () -> site.run(Triggers.class, triggers -> triggers.delete(id)));
  }

  /** Follows the remedy that a trigger names. */
  void attend(Triggers.Summary trigger) {
    if (trigger.state() == Triggers.State.GAP) {
      Violation.require(
          simulation.damageCount() > 0,
          Violation.Rule.STREAM,
          "%s has a gap without damage",
          trigger);
      simulation.remedy(
          "trigger:accept " + trigger.id(),
          () -> site.run(Triggers.class, triggers -> triggers.acceptGap(trigger.id())));
    } else if (trigger.problem().contains("trigger:delete")) {
      delete(trigger.id());
    }
  }

  /** Waits until the function has all changes, each item's in order. */
  void audit(LiveTable table, LiveTable.Trigger trigger) {
    Duration end = simulation.now().plus(PATIENCE);
    while (true) {
      List<TableVersions.ItemChange> received =
          site.deployment.functions().recordsOf(trigger.url()).stream()
              .flatMap(record -> Streams.changeOf(record).stream())
              .toList();
      try {
        new StreamConsumer(trigger.id(), trigger.since(), Map.of(), received, false)
            .requireComplete(table.versions);
        return;
      } catch (Violation incomplete) {
        List<Triggers.Summary> listed = site.call(Triggers.class, Triggers::list).require();
        // Damage can take the trigger or its stream.
        if (simulation.damageCount() > 0
            && listed.stream().noneMatch(each -> each.id().equals(trigger.id()))) {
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
