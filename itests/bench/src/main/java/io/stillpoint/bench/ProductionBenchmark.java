package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.load.SignedRequests;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.TlsEndpoint;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures puts and gets on a plain table, and then as in production: over TLS, signed, and with
 * two indexes, a stream, TTL and point-in-time recovery. Needs the program {@code openssl}.
 */
record ProductionBenchmark(WorkloadOptions options, Report report) {
  private static final int PARTITIONS = 20;
  private static final int ITEMS = PARTITIONS * BenchTable.PER_PARTITION;

  /** The requests are signed in advance. Only one put in so many leaves its item unchanged. */
  private static final int VERSIONS = 25;

  void run() throws Exception {
    for (Backend backend : options.ownBackends()) {
      report.heading("production: %,d items and 32 connections on %s", ITEMS, backend);
      try (Deployment deployment = new Deployment(backend, options);
          Scratch folder = Scratch.create("requests")) {
        ServerProcess server = deployment.startEmpty();
        Client client = server.client();
        BenchTable.createTable(client);
        BenchTable.load(client, PARTITIONS);
        measure("plain PutItem", client.endpoint(), "put");
        measure("plain GetItem", client.endpoint(), "get");

        BenchTable.createIndexedTable(client);
        BenchTable.load(client, "indexed", BulkLoader::indexedItem, PARTITIONS);
        BenchTable.enableFeatures(client, "indexed");
        compareWithPlainTable(backend, client, folder);

        SignedRequests signer = SignedRequests.withNewKey(server, List.of("bench", "--role=admin"));
        signer.write(folder.resolve("puts"), "PutItem", ITEMS * VERSIONS, ProductionBenchmark::put);
        signer.write(folder.resolve("gets"), "GetItem", ITEMS, ProductionBenchmark::get);
        URI secure = TlsEndpoint.enable(deployment.dataFolder(), client).uri();
        measure("production PutItem", secure, "@" + folder.resolve("puts"));
        measure("production GetItem", secure, "@" + folder.resolve("gets"));
      }
    }
  }

  /** Isolates the cost of the table's features. The server must not have a key yet. */
  private void compareWithPlainTable(Backend backend, Client client, Scratch folder)
      throws Exception {
    URI endpoint = client.endpoint();
    SignedRequests requests = SignedRequests.unverified(endpoint);
    requests.write(
        folder.resolve("unsigned"), "PutItem", ITEMS * VERSIONS, ProductionBenchmark::put);
    Wrk production = new Wrk(endpoint, "@" + folder.resolve("unsigned"), PARTITIONS);
    Wrk plain = new Wrk(endpoint, "put", PARTITIONS);
    Duration round = options.durationOr(5);
    Comparison rates =
        report.compareRates(
            List.of(
                Contender.timed(
                    "unsigned production",
                    options.warmUpOr(20),
                    round,
                    time -> {
                      Wrk.Result puts = production.run(time);
                      // Its background work must not slow the plain table's round.
                      new ProductionTable(client, "indexed").awaitArchive();
                      return puts.throughput();
                    }),
                plain.contender("unsigned plain", 0, round, round)));
    if (backend == Backend.POSTGRES) {
      report.evaluate(
          Goal.atLeast("Production PutItem on postgres", "plain", 0.45), rates.ratios(0, 1));
    }
  }

  private void measure(String name, URI endpoint, String operation) throws Exception {
    Wrk load = new Wrk(endpoint, operation, PARTITIONS);
    load.run(options.warmUpOr(20));
    report.line("%-20s %s", name, load.run(options.durationOr(10)));
  }

  /** Each version has other keys in both indexes, and another expiry time. */
  private static String put(int request) {
    Map<String, AttributeValue> item = new HashMap<>(BulkLoader.indexedItem(request % ITEMS));
    item.put("v", AttributeValue.s("version" + request));
    item.put(
        "t", AttributeValue.n(Instant.now().plus(Duration.ofDays(1)).getEpochSecond() + request));
    return "{\"TableName\":\"indexed\",\"Item\":" + CanonicalJson.encode(item).utf8() + "}";
  }

  private static String get(int request) {
    return "{\"TableName\":\"indexed\",\"ConsistentRead\":true,\"Key\":{"
        + BenchTable.key(request % PARTITIONS, request / PARTITIONS)
        + "}}";
  }
}
