package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.simulator.model.Items;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Starts a migration, and checks what its copy shows while it is filled and updated. */
record CopyWatch(Simulation simulation, Site site, TableName copy) {
  private static final int EXPORT_ATTEMPTS = 20;
  private static final int UPDATES = 20;
  private static final int QUERIES_PER_UPDATE = 40;

  void run() {
    Duration started = simulation.now();
    new MigrationCommands(simulation, site).start(copy);
    for (int attempt = 0; attempt < EXPORT_ATTEMPTS; attempt++) {
      var request =
          new ExportRequest(copy.account(), copy.name(), null, 0, false, simulation.oneIn(2), 0);
      Reply<ExportSummary> export =
          site.call(Snapshots.class, snapshots -> snapshots.export(request, progress -> true));
      simulation.log("export %s: %s", copy, export);
      if (export.succeeded()) {
        requireWhole(export.value(), started);
        IntStream.range(0, UPDATES).forEach(update -> watchIndex());
        return;
      }
      simulation.sleep(Duration.ofSeconds(1));
    }
  }

  private void requireWhole(ExportSummary export, Duration started) {
    List<Items> versions = simulation.sourceTable().versions.between(started, simulation.now());
    long least =
        IntStream.range(0, Items.KEYS)
            .filter(key -> versions.stream().allMatch(items -> items.get(key) != Items.ABSENT))
            .count();
    Violation.require(
        export.items() >= least,
        Violation.Rule.COPY,
        "An export of %s has %d of %d items",
        copy,
        export.items(),
        least);
  }

  /** An item may leave an index key only when its value changes, and values never repeat. */
  private void watchIndex() {
    Clients clients = new Clients(simulation, site);
    int indexKey = simulation.random().nextInt(Schema.INDEX_KEYS);
    Reply<Items> before =
        clients
            .readAll(copy)
            .map(items -> items.where(value -> value % Schema.INDEX_KEYS == indexKey));
    new Clients(simulation, simulation.source.orElseThrow())
        .fill(simulation.sourceTable(), Items.KEYS);
    for (int query = 0; before.succeeded() && query < QUERIES_PER_UPDATE; query++) {
      Reply<Items> indexed = clients.readIndex(copy, indexKey);
      if (!indexed.succeeded()) {
        return;
      }
      for (var item : before.value().values().entrySet()) {
        if (indexed.value().get(item.getKey()) == Items.ABSENT) {
          Violation.require(
              !item.getValue().equals(clients.read(copy, item.getKey()).value()),
              Violation.Rule.INDEX,
              "The index of %s has lost %s",
              copy,
              item);
          return;
        }
      }
      simulation.sleep(Duration.ofMillis(10));
    }
  }
}
