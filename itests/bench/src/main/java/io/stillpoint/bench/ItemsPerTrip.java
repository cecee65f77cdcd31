package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.Deliveries;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.measure.Contender.Measurement;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Await;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.TriggerFunction;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;

/** Measures the rates of writers and of background work, for {@link NetworkBenchmark}. */
record ItemsPerTrip(
    Report report,
    Backend backend,
    ProductionTable table,
    Duration delay,
    Duration warmUp,
    Duration duration) {
  private static final int BATCH_CLIENTS = 8;
  private static final int PUT_CLIENTS = 64;
  private static final int MANY_CLIENTS = 256;

  /** The items per trip of the writers that background work must keep up with. */
  private static final int PACE = 10;

  void measureWriters() throws Exception {
    List<URI> server = List.of(table.client().endpoint());
    evaluate(
        "Batches from 8 clients",
        write("batches", server, BATCH_CLIENTS, table::batches),
        " items per trip",
        30);
    evaluate(
        "Puts from 256 clients",
        write("puts", server, MANY_CLIENTS, table::puts),
        " items per trip",
        30);
  }

  void measureScaling(Deployment deployment) throws Exception {
    List<URI> one = List.of(table.client().endpoint());
    double puts = write("puts", one, PUT_CLIENTS, table::puts);
    double batches = write("batches", one, BATCH_CLIENTS, table::batches);
    try (ServerProcess second = deployment.join()) {
      List<URI> two = List.of(one.get(0), second.client().endpoint());
      evaluate(
          "Puts to two servers", write("puts", two, PUT_CLIENTS, table::puts) / puts, "x one", 1.8);
      evaluate(
          "Batches to two servers",
          write("batches", two, BATCH_CLIENTS, table::batches) / batches,
          "x one",
          1.4);
    }
  }

  /** Returns the total items per trip, with the given number of clients on each server. */
  private double write(
      String name, List<URI> servers, int clients, IntFunction<Load.Request> requests)
      throws Exception {
    table.awaitArchive();
    List<Load> loads = new ArrayList<>();
    try {
      for (URI server : servers) {
        loads.add(Load.atFullSpeed(server, clients, requests.apply(loads.size() * clients)));
      }
      Wait.pause(warmUp);
      loads.forEach(Load::nextPeriod);
      Wait.pause(duration);
      List<Load.Period> periods = loads.stream().map(Load::nextPeriod).toList();
      double total = perTrip(periods.stream().mapToDouble(Load.Period::itemsPerSecond).sum());
      report.line(
          "%s from %d x %d clients: %.1f items per trip %s",
          name, servers.size(), clients, total, periods);
      if (total == 0) {
        throw new IOException("No write succeeded");
      }
      return total;
    } finally {
      loads.forEach(Load::close);
    }
  }

  void measureExpiry() throws Exception {
    try (Load writers = startPaced(expiringPuts(Instant.now().plus(warmUp)))) {
      Wait.pause(warmUp);
      compareWithWriters("TTL", writers, () -> writers.totalItems() - table.countItems());
    }
  }

  /** Fills the table during the warm-up, with items that all expire once the writers have ended. */
  void measureExpiryBacklog() throws Exception {
    Load.Request puts = expiringPuts(Instant.now().plus(warmUp).plusSeconds(3));
    long written = Load.runFor(warmUp, table.client().endpoint(), MANY_CLIENTS, puts).items();
    Await.until("TTL has begun", () -> table.countItems() < written);
    long before = table.countItems();
    long start = System.nanoTime();
    Deadline end = Deadline.after(duration);
    Await.until("the measurement ends", () -> end.hasPassed() || table.countItems() == 0);
    long after = table.countItems();
    double perSecond = Measurement.rate(before - after, start).value();
    report.line("the backlog fell from %,d to %,d items", before, after);
    evaluate("TTL without writers", perTrip(perSecond), " items per trip", 20);
  }

  /** Returns puts of new items, which expire at once, but not before the given time. */
  private Load.Request expiringPuts(Instant firstExpiry) {
    return (connection, client, number) -> {
      Instant expiry = Collections.max(List.of(firstExpiry, Instant.now()));
      connection.call(
          "PutItem", table.putRequest(ProductionTable.item((int) number, number, expiry)));
      return 1;
    };
  }

  void measureTrigger(ServerProcess server) throws Exception {
    Deliveries deliveries = new Deliveries();
    try (TriggerFunction function = new TriggerFunction(deliveries::accept);
        Load writers = startPaced(table.puts(0))) {
      Wait.pause(warmUp);
      function.subscribe(server, table.name());
      compareWithWriters("A trigger", writers, () -> (long) deliveries.written().cardinality());
    }
  }

  private Load startPaced(Load.Request puts) {
    return Load.paced(
        table.client().endpoint(), MANY_CLIENTS / 2, PACE * 1e9 / delay.toNanos(), puts);
  }

  /**
   * The work starts with the warm-up's writes as a backlog. Without one, it could not outpace the
   * writers.
   */
  private void compareWithWriters(String work, Load writers, Callable<Long> itemsDone)
      throws Exception {
    Await.until("the background work has begun", () -> itemsDone.call() > 0);
    writers.nextPeriod();
    long before = itemsDone.call();
    Wait.pause(duration);
    Load.Period writes = writers.nextPeriod();
    long after = itemsDone.call();
    report.line("writers: %s; the backlog ends at %,d items", writes, writers.totalItems() - after);
    double written = perTrip(writes.itemsPerSecond());
    evaluate(work + ": its writers", written, " items per trip", 0.95 * PACE);
    evaluate(work, perTrip((after - before) / writes.seconds()), " items per trip", written);
  }

  private double perTrip(double perSecond) {
    return perSecond * delay.toNanos() / 1e9;
  }

  private void evaluate(String name, double measured, String unit, double atLeast) {
    // Samples are positive, but work can stall.
    report.evaluate(
        new Goal(name + " on " + backend, unit, atLeast, true), Math.max(0.001, measured));
  }
}
