package io.stillpoint.bench;

import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures a production table in units that hardly depend on the machine. A proxy delays each round
 * trip to the database by much longer than the processors need. Latency / delay then gives a
 * request's round trips, and rate × delay gives the items per trip.
 */
record NetworkBenchmark(WorkloadOptions options, Report report) {
  /** The measurements. Each gets a new database, so that none inherits another's backlog. */
  enum Row {
    TRIPS,
    THROUGHPUT,
    SCALING,
    TTL,
    BACKLOG,
    TRIGGER,
    BLOCKS,
    WAL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  void run(List<Row> rows) throws Exception {
    for (Backend backend :
        options.backendsAmong(Backend.POSTGRES, Backend.MONGODB, Backend.CASSANDRA)) {
      for (Row row : rows) {
        if (backend != Backend.CASSANDRA || row == Row.TRIPS) {
          run(backend, row);
        }
      }
    }
  }

  private void run(Backend backend, Row row) throws Exception {
    boolean countsStorage = row == Row.BLOCKS || row == Row.WAL;
    Duration delay = countsStorage ? Duration.ZERO : options.delayOr(50);
    if (!countsStorage && delay.isZero()) {
      throw new IllegalArgumentException("The row '" + row + "' needs a --delay above 0.");
    }
    report.heading("network: %s on %s, %d ms away", row, backend, delay.toMillis());
    try (Deployment deployment = new Deployment(backend, options)) {
      ServerProcess server =
          deployment.startShared(delay, countsStorage ? PostgresServer.COUNT_BLOCKS : Map.of());
      ProductionTable table = ProductionTable.create(server.client(), "production");
      ItemsPerTrip rates =
          new ItemsPerTrip(
              report, backend, table, delay, options.warmUpOr(20), options.durationOr(30));
      switch (row) {
        case TRIPS -> new RoundTrips(report, backend, table, delay).measure();
        case THROUGHPUT -> rates.measureWriters();
        case SCALING -> rates.measureScaling(deployment);
        case TTL -> rates.measureExpiry();
        case BACKLOG -> rates.measureExpiryBacklog();
        case TRIGGER -> rates.measureTrigger(server);
        case BLOCKS ->
            new StorageCosts(report, backend, table, deployment.counters())
                .measureEmptyReads(server);
        case WAL ->
            new StorageCosts(report, backend, table, deployment.counters())
                .measurePuts(deployment.backupStore());
      }
    }
  }
}
