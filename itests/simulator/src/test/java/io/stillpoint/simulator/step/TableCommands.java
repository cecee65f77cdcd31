package io.stillpoint.simulator.step;

import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.simulator.model.ExpectedItems;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.Table;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.world.Instance;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Creates, changes, moves and deletes tables, and tells the model. */
record TableCommands(Simulation simulation, Site site) {
  /** Usually enough for a table to appear or disappear. */
  private static final Duration TRANSITION = Duration.ofSeconds(2);

  /** Returns a modifiable map in which every setting is off. */
  static Map<Setting, Boolean> allOff() {
    Map<Setting, Boolean> settings = new EnumMap<>(Setting.class);
    EnumSet.allOf(Setting.class).forEach(setting -> settings.put(setting, false));
    return settings;
  }

  void create(TableName name) {
    Reply<?> reply =
        simulation.command(
            "CreateTable " + name, () -> site.request(name, "CreateTable", Schema.TABLE));
    if (reply.mayHaveApplied()) {
      site.model.add(
          name,
          new Table.Creating(
              reply.succeeded(),
              Optional.empty(),
              ExpectedItems.oneOf("The new table " + name, List.of(Items.NONE)),
              allOff()));
    }
  }

  void delete(LiveTable table) {
    Reply<?> reply =
        simulation.command(
            "DeleteTable " + table, () -> site.request(table.name, "DeleteTable", ""));
    if (reply.mayHaveApplied()) {
      site.model.tables.put(
          table.name,
          new Table.Deleting(reply.succeeded() ? Optional.empty() : Optional.of(table)));
    }
  }

  /** Deletes a table, and gives its name to a new one with other items and settings. */
  void recreate(LiveTable table) {
    simulation.prepare(() -> delete(table));
    simulation.sleep(TRANSITION);
    refresh();
    if (!site.model.tables.containsKey(table.name)) {
      createWithData(table.name, setting -> !simulation.oneIn(3));
    }
  }

  /** Gives up if a fault keeps the table from serving soon. */
  void createWithData(TableName name, Predicate<Setting> wanted) {
    create(name);
    simulation.sleep(TRANSITION);
    refresh();
    if (site.model.tables.get(name) instanceof LiveTable table) {
      new Clients(simulation, site).fill(table, Items.KEYS);
      // The index comes last, because its backfill blocks other changes.
      for (Setting setting :
          List.of(Setting.STREAM, Setting.RECOVERY, Setting.TTL, Setting.INDEX)) {
        if (wanted.test(setting)) {
          simulation.prepare(() -> toggle(table, setting));
          simulation.sleep(TRANSITION.dividedBy(4));
        }
      }
    }
  }

  /** Leaves alone a setting whose last change may still happen. */
  void toggle(LiveTable table, Setting setting) {
    if (!table.settings.containsKey(setting)) {
      return;
    }
    boolean on = !table.has(setting);
    Reply<?> reply =
        simulation.command(
            "turn " + setting + (on ? " on" : " off") + " for " + table,
            () -> Schema.change(site, table.name, setting, on));
    if (!reply.mayHaveApplied()) {
      return;
    }
    table.reconfigured = simulation.now();
    table.settings.remove(setting);
    reply.ifSucceeded(description -> table.settings.put(setting, on));
    if (setting == Setting.STREAM) {
      table.consumer = Optional.empty();
      table.trigger = Optional.empty();
    } else if (setting == Setting.TTL) {
      table.unexpired.clear();
      table.ttlWasTurnedOff |= !on && reply.succeeded();
    } else if (setting == Setting.RECOVERY) {
      table.archived = Optional.empty();
      table.restorableFrom = Optional.empty();
    }
  }

  Reply<?> swap(LiveTable table) {
    Instance target =
        simulation
            .pick(
                Stream.of(Instance.values())
                    .filter(other -> !table.instances.equals(Set.of(other)))
                    .toList())
            .orElseThrow();
    table.instances.add(target);
    Reply<?> reply =
        changeSwap(
            table,
            "swap:start --to " + target,
            (swaps, names) -> swaps.begin(table.name.account(), names, target.toString(), false));
    reply.ifSucceeded(summary -> table.destination = Optional.of(target));
    return reply;
  }

  void swapBack(LiveTable table) {
    Optional<Instance> other =
        table.location.flatMap(
            here -> table.instances.stream().filter(each -> each != here).findAny());
    changeSwap(table, "swap:back", (swaps, names) -> swaps.back(table.name.account(), names))
        .ifSucceeded(done -> table.destination = other);
  }

  /** Starts the move itself, because that of a small table is over before the next step. */
  void swapAndAbort(LiveTable table) {
    Optional<Instance> origin = table.location;
    if (table.instances.size() > 1 && simulation.oneIn(2)) {
      simulation.prepare(() -> swapBack(table));
    } else {
      simulation.prepare(() -> swap(table));
    }
    simulation.sleep(Duration.ofMillis(simulation.random().nextInt(200)));
    changeSwap(table, "swap:abort", (swaps, names) -> swaps.abort(table.name.account(), names))
        .ifSucceeded(done -> table.destination = origin);
  }

  void finishSwap(LiveTable table) {
    changeSwap(table, "swap:finish", (swaps, names) -> swaps.finish(table.name.account(), names))
        .ifSucceeded(done -> table.swapMustEnd = true);
  }

  private Reply<?> changeSwap(
      LiveTable table, String command, BiConsumer<Swaps, List<String>> change) {
    table.forgetPlacement();
    return simulation.command(
        command + " " + table,
        () -> site.run(Swaps.class, swaps -> change.accept(swaps, List.of(table.name.name()))));
  }

  /** The audit requires that it finds nothing. */
  Reply<?> verify(LiveTable table, boolean repair) {
    boolean archive = table.archived.isPresent();
    Set<TableVerifier.Option> options = new HashSet<>();
    if (archive) {
      options.add(TableVerifier.Option.ARCHIVE);
    }
    if (repair) {
      options.add(TableVerifier.Option.REPAIR);
    }
    return simulation.command(
        "table:verify " + table + (archive ? " --archive" : "") + (repair ? " --repair" : ""),
        () ->
            site.call(
                TableVerifier.class,
                verifier -> verifier.start(table.name.account(), table.name.name(), options, 0)));
  }

  /** Notices the tables that have become usable or have gone. */
  void refresh() {
    for (TableName name : site.model.names(Table.Creating.class)) {
      var creating = (Table.Creating) site.model.tables.get(name);
      if (Boolean.TRUE.equals(Schema.isActive(site, name).value())) {
        adopt(name, creating.expected(), creating.settings());
      }
    }
    for (TableName name : site.model.names(Table.Deleting.class)) {
      if (Schema.isActive(site, name).isRejectedAs("ResourceNotFoundException")) {
        site.model.tables.remove(name);
      }
    }
  }

  /** Reads a table for the first time, and begins its history with what it has. */
  Reply<LiveTable> adopt(TableName name, ExpectedItems expected, Map<Setting, Boolean> settings) {
    return new Clients(simulation, site)
        .readAll(name)
        .map(items -> {
          simulation.log("%s serves with %d items", name, items.values().size());
          expected.check(items);
          LiveTable table = new LiveTable(name, items, simulation.now());
          table.settings.putAll(settings);
          site.model.tables.put(name, table);
          site.model.allTables.add(table);
          return table;
        });
  }
}
