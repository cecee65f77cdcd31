package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.load.RawConnection;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.TlsEndpoint;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;

/**
 * Measures the p99 of gets and puts on a production table at a fixed, moderate rate: on a warm
 * server, on one that has just joined it, over TLS, and while other clients reconnect.
 */
record LatencyBenchmark(WorkloadOptions options, Report report) {
  private static final int RATE = 300;
  private static final int CLIENTS = 64;
  private static final int PARTITIONS = 40;
  private static final Duration AFTER_READY = Duration.ofSeconds(20);

  /** Lets every client connect before a measurement. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private static final int STORM_CLIENTS = 100;
  private static final Duration STORM_PAUSE = Duration.ofSeconds(5);

  private record Operation(String name, Load.Request request) {}

  void run() throws Exception {
    for (Backend backend :
        options.backendsAmong(Backend.SQLITE, Backend.POSTGRES, Backend.MONGODB)) {
      report.heading("latency: %d requests/s to a production table on %s", RATE, backend);
      try (Deployment deployment = new Deployment(backend, options)) {
        run(backend, deployment);
      }
    }
  }

  private void run(Backend backend, Deployment deployment) throws Exception {
    boolean shared = backend != Backend.SQLITE;
    ServerProcess.cacheClasses(options.build);
    Client client =
        (shared ? deployment.startShared(options.delayOr(0), Map.of()) : deployment.startEmpty())
            .client();
    ProductionTable table = ProductionTable.create(client, "production");
    BenchTable.load(client, table.name(), BulkLoader::indexedItem, PARTITIONS);
    Operation gets =
        new Operation("Gets on " + backend, table.gets(PARTITIONS * BenchTable.PER_PARTITION));
    List<Operation> operations = List.of(gets, new Operation("Puts on " + backend, table.puts(0)));

    for (Operation operation : operations) {
      try (Load load = Load.atFullSpeed(client.endpoint(), 8, operation.request())) {
        Wait.pause(options.warmUpOr(60).dividedBy(2));
        load.throwIfFailed();
      }
    }
    table.awaitArchive();
    for (Operation operation : operations) {
      evaluate(
          operation.name() + ", warm",
          measureSteady(client.endpoint(), SocketFactory.getDefault(), operation),
          10);
      if (shared) {
        evaluate(operation.name() + ", after joining", measureJoining(deployment, operation), 100);
      }
    }

    TlsEndpoint tls = TlsEndpoint.enable(deployment.dataFolder(), client);
    for (Operation operation : operations) {
      evaluate(
          operation.name() + ", TLS", measureSteady(tls.uri(), tls.newClient(), operation), 10);
    }
    for (Operation operation : operations) {
      describe(operation.name() + ", TLS beside storms", measureStorms(tls, operation, gets));
    }
  }

  /**
   * Warms up again at the fixed rate, which takes other paths than full speed does, as does TLS.
   */
  private Load.Period measureSteady(URI server, SocketFactory sockets, Operation operation)
      throws Exception {
    try (Load load = Load.paced(server, sockets, CLIENTS, RATE, operation.request())) {
      Wait.pause(SETTLING.plus(options.warmUpOr(60).dividedBy(2)));
      load.nextPeriod();
      Wait.pause(options.durationOr(30));
      return load.finish();
    }
  }

  private static Load.Period measureJoining(Deployment deployment, Operation operation)
      throws Exception {
    try (ServerProcess server = deployment.join();
        Load load = Load.paced(server.client().endpoint(), CLIENTS, RATE, operation.request())) {
      Wait.pause(AFTER_READY);
      return load.finish();
    }
  }

  /** Returns the requests of the clients that stay connected. */
  private Load.Period measureStorms(TlsEndpoint tls, Operation operation, Operation gets)
      throws Exception {
    try (Load load = Load.paced(tls.uri(), tls.newClient(), CLIENTS, RATE, operation.request())) {
      Wait.pause(SETTLING);
      load.nextPeriod();
      Deadline end = Deadline.after(options.durationOr(30));
      while (!end.hasPassed()) {
        reconnect(tls, gets);
        Wait.pause(STORM_PAUSE);
      }
      return load.finish();
    }
  }

  /** Opens many connections at once, each with a full handshake and one request. */
  private void reconnect(TlsEndpoint tls, Operation gets) throws Exception {
    Callable<Integer> client =
        () -> {
          try (RawConnection connection = new RawConnection(tls.uri(), tls.newClient())) {
            return gets.request().send(connection, 0, 0);
          }
        };
    ExecutorService threads = Executors.newCachedThreadPool(Threads.factory("storm"));
    long start = System.nanoTime();
    try {
      for (Future<Integer> result : threads.invokeAll(Collections.nCopies(STORM_CLIENTS, client))) {
        result.get();
      }
    } finally {
      threads.shutdownNow();
    }
    report.line("%d new connections took %.1f s", STORM_CLIENTS, (System.nanoTime() - start) / 1e9);
  }

  private void evaluate(String name, Load.Period period, int goalMillis) {
    describe(name, period);
    report.evaluate(Goal.atMost(name + ": p99", "ms", goalMillis), period.percentileMillis(99));
  }

  private void describe(String name, Load.Period period) {
    report.line("%s: %s", name, period);
    if (period.failed() > 0) {
      report.record(name + ": no request fails", false);
    }
  }
}
