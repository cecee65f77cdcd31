package io.stillpoint.simulator.step;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.admin.Upgrades;
import io.stillpoint.engine.backend.settings.DataFormatSource;
import io.stillpoint.format.table.DataFormat;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.LiveTable;
import io.stillpoint.simulator.model.Model.Upgrade;
import io.stillpoint.simulator.model.Setting;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.model.Violation.Rule;
import io.stillpoint.simulator.world.Database;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.util.List;

/** Finalizes an upgrade, and damages the items that then have checksums. */
record StoredValues(Simulation simulation, Site site) {
  /** The last bytes of a value with a checksum. */
  private static final String MARK = "\u00f8\u00f9\u00fa\u00ff\u00fb\u00fc\u00fd\u00ff";

  /** Makes a deployment that has no tables yet look as if 0.1.0 had created it. */
  void beginInOriginalFormat() {
    simulation.log("begin in the original format");
    site.deployment.servers().forEach(Server::stop);
    Database home = site.deployment.databases().get(site.deployment.firstHome());
    String row = home.valueWith(Spaces.ITEMS, identity(DataFormat.LATEST));
    home.replace(row, row.replace(identity(DataFormat.LATEST), identity(DataFormat.ORIGINAL)));
    // The data folders remember the format.
    site.deployment.servers().forEach(Server::replace);
    simulation.sleep(Duration.ofSeconds(10));
    site.model.upgrade = Upgrade.OPEN;
    site.model.beganInOriginalFormat = true;
  }

  private static String identity(DataFormat format) {
    return "{\"format\":" + format.number() + ",\"deployment\":";
  }

  void finalizeUpgrade() {
    requireNoEarlyChecksum();
    Reply<Upgrades.Status> reply =
        simulation.command(
            "upgrade:finalize", () -> site.call(Upgrades.class, Upgrades::finalizeUpgrade));
    if (reply.succeeded()) {
      site.model.upgrade = Upgrade.FINALIZED;
    } else if (reply.mayHaveApplied() && site.model.upgrade == Upgrade.OPEN) {
      site.model.upgrade = Upgrade.MAYBE_FINALIZED;
    }
  }

  void audit() {
    if (site.model.upgrade == Upgrade.NONE) {
      return;
    }
    boolean finalized = site.call(Upgrades.class, Upgrades::status).require().isFinalized();
    if (site.model.upgrade == Upgrade.MAYBE_FINALIZED) {
      site.model.upgrade = finalized ? Upgrade.FINALIZED : Upgrade.OPEN;
    }
    requireNoEarlyChecksum();
    for (Server server : site.deployment.servers()) {
      DataFormat written =
          site.call(server, DataFormatSource.class, DataFormatSource::current).require();
      Violation.require(
          finalized == (site.model.upgrade == Upgrade.FINALIZED)
              && written == (finalized ? DataFormat.LATEST : DataFormat.ORIGINAL),
          Rule.EFFECT,
          "The upgrade must be %s, but the store says finalized=%s and %s writes %s",
          site.model.upgrade,
          finalized,
          server,
          written);
    }
  }

  private void requireNoEarlyChecksum() {
    Violation.require(
        site.model.upgrade != Upgrade.OPEN
            || site.deployment.databases().values().stream()
                .flatMap(Database::values)
                .noneMatch(value -> value.endsWith(MARK)),
        Rule.EFFECT,
        "A value has a checksum that 0.1.0 cannot read, although the upgrade is not finalized");
  }

  /**
   * Changes a digit of a stored item for some seconds, which only its checksum can reveal. The
   * deployment must have settled. Later checks find the wrong value in any copy that has taken it.
   */
  void damageItem(LiveTable table) {
    if (site.model.upgrade == Upgrade.OPEN) {
      return;
    }
    Clients clients = new Clients(simulation, site);
    int key = simulation.random().nextInt(Items.KEYS);
    long value = simulation.nextValue();
    clients.put(table, key, value).require();
    Database database = site.deployment.databases().get(table.location.orElseThrow());
    String intact = database.valueWith(Spaces.ITEMS, attribute(value));
    String damaged = intact.replace(attribute(value), attribute(value ^ 1));
    simulation.log("damage key %d of %s", key, table);
    database.replace(intact, damaged);
    for (Reply<?> read : List.of(clients.read(table.name, key), clients.readAll(table.name))) {
      Violation.require(
          read.outcome() == Reply.Outcome.UNKNOWN, Rule.ITEMS, "A damaged item gave %s", read);
    }
    List<Runnable> work =
        List.of(
            () -> simulation.tables().swap(table),
            () -> simulation.tables().toggle(table, Setting.INDEX),
            () -> simulation.tables().toggle(table, Setting.RECOVERY),
            () -> simulation.backups().backUp(table),
            () -> clients.put(table, key, simulation.nextValue()));
    simulation.prepare(simulation.pick(work).orElseThrow());
    simulation.sleep(Duration.ofMillis(simulation.random().nextInt(20_000)));
    simulation.log("end the damage");
    database.replace(damaged, intact);
  }

  private static String attribute(long value) {
    return ("'v':" + Schema.number(value)).replace('\'', '"');
  }
}
