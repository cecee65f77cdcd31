package io.stillpoint.bench;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.SignedRequests;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.workload.Backend;
import io.stillpoint.bench.workload.Deployment;
import io.stillpoint.bench.workload.WorkloadOptions;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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

  private static final Duration WARM_UP = Duration.ofSeconds(20);
  private static final Duration RUN = Duration.ofSeconds(10);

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
        SignedRequests signer = SignedRequests.withNewKey(server, List.of("bench", "--role=admin"));
        signer.write(folder.resolve("puts"), "PutItem", ITEMS * VERSIONS, ProductionBenchmark::put);
        signer.write(folder.resolve("gets"), "GetItem", ITEMS, ProductionBenchmark::get);
        enableTls(deployment.dataFolder(), client);
        URI secure = URI.create("https://" + client.endpoint().getAuthority() + "/");
        measure("production PutItem", secure, "@" + folder.resolve("puts"));
        measure("production GetItem", secure, "@" + folder.resolve("gets"));
      }
    }
  }

  private void measure(String name, URI endpoint, String operation) throws Exception {
    Wrk load = new Wrk(endpoint, operation, PARTITIONS);
    load.run(WARM_UP);
    report.line("%-20s %s", name, load.run(RUN));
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

  private static void enableTls(Path dataFolder, Client client) throws Exception {
    String create =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout keys/tls.key -out keys/tls.crt";
    if (!succeeds(create, dataFolder)) {
      throw new IOException("Cannot run: " + create);
    }
    Files.writeString(
        dataFolder.resolve("etc/io.stillpoint.http.cfg"),
        "\ntlsCertificate=keys/tls.crt\ntlsKey=keys/tls.key\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    while (!succeeds("openssl s_client -connect " + client.endpoint().getAuthority(), dataFolder)) {
      if (deadline.hasPassed()) {
        throw new IOException("The server does not speak TLS");
      }
    }
  }

  private static boolean succeeds(String command, Path folder)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command.split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    process.getOutputStream().close();
    return process.waitFor() == 0;
  }
}
