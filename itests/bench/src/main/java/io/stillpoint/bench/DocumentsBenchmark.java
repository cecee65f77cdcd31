package io.stillpoint.bench;

import io.stillpoint.bench.load.Orders;
import io.stillpoint.bench.load.SignedRequests;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/** Measures requests that need all, part or none of each item, on nested {@link Orders}. */
record DocumentsBenchmark(WorkloadOptions options, Report report) {
  /** The measurements. */
  enum Row {
    PROJECTION,
    QUERY,
    FILTER,
    COUNT,
    UPDATE,
    BATCH;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The requests of a row.
   *
   * @param count how many different requests to prepare
   * @param expected how often each text occurs in a correct response
   */
  private record Requests(
      String operation, int count, IntFunction<String> bodies, Map<String, Integer> expected) {
    static Requests of(Row row) {
      return switch (row) {
        case PROJECTION ->
            queries(Orders::projectedQuery, Map.of("customer", 200, "total", 200, "lines", 0));
        case QUERY -> queries(Orders::query, Map.of("lines", 200, "sku", 2_000));
        case FILTER -> queries(Orders::filteredQuery, Map.of("lines", 20, "sku", 200));
        case COUNT -> queries(Orders::countQuery, Map.of("\"Count\":200", 1, "lines", 0));
        // Only one update in ten leaves its item unchanged.
        case UPDATE ->
            new Requests("UpdateItem", 10 * Orders.COUNT, Orders::update, Map.of("{}", 1));
        case BATCH ->
            new Requests("BatchGetItem", 500, Orders::batchGet, Map.of("lines", 100, "sku", 1_000));
      };
    }

    private static Requests queries(IntFunction<String> bodies, Map<String, Integer> expected) {
      return new Requests("Query", Orders.PARTITIONS, bodies, expected);
    }

    /** Checks the content of one response, and returns its length. */
    int checkResponse(Client client) throws IOException, InterruptedException {
      String response = client.call(operation, bodies.apply(0));
      for (var text : expected.entrySet()) {
        if (Pattern.compile(text.getKey(), Pattern.LITERAL).matcher(response).results().count()
            != text.getValue()) {
          throw new IOException(operation + " should have returned " + expected + ": " + response);
        }
      }
      return response.length();
    }
  }

  void run(List<Row> rows) throws Exception {
    if (rows.isEmpty()) {
      return;
    }
    Map<Backend, Double> batchRates = new EnumMap<>(Backend.class);
    for (Backend backend : options.ownBackends()) {
      report.heading("documents: %,d orders and 32 connections on %s", Orders.COUNT, backend);
      Comparison rates = measure(backend, rows);
      if (rows.containsAll(List.of(Row.PROJECTION, Row.QUERY))) {
        report.evaluate(
            Goal.atLeast("Query with a projection on " + backend, "without", 2),
            rates.ratios(rows.indexOf(Row.PROJECTION), rows.indexOf(Row.QUERY)));
      }
      if (rows.contains(Row.BATCH)) {
        batchRates.put(backend, rates.values(rows.indexOf(Row.BATCH)).median());
      }
    }
    Double postgres = batchRates.get(Backend.POSTGRES);
    Double sqlite = batchRates.get(Backend.SQLITE);
    if (postgres != null && sqlite != null) {
      report.evaluate(Goal.atLeast("BatchGetItem on postgres", "sqlite", 0.5), postgres / sqlite);
    }
  }

  private Comparison measure(Backend backend, List<Row> rows) throws Exception {
    try (Deployment deployment = new Deployment(backend, options);
        Scratch folder = Scratch.create("requests")) {
      Client client = deployment.startEmpty().client();
      Orders.create(client);
      deployment.settle();
      List<Contender> contenders = new ArrayList<>();
      for (Row row : rows) {
        Requests requests = Requests.of(row);
        Path file = folder.resolve(row.toString());
        SignedRequests.unverified(client.endpoint())
            .write(file, requests.operation(), requests.count(), requests.bodies());
        // The responses of a row differ slightly in length.
        int minBytes = requests.checkResponse(client) * 95 / 100;
        contenders.add(
            new Wrk(client.endpoint(), "@" + file, Orders.PARTITIONS)
                .contender(row.toString(), minBytes, options.warmUpOr(8), options.durationOr(3)));
      }
      return report.compareRates(contenders);
    }
  }
}
