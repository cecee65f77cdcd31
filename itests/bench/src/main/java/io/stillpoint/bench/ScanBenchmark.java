package io.stillpoint.bench;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.bench.load.BulkLoader;
import io.stillpoint.bench.load.CassandraLoader;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Instances;
import io.stillpoint.bench.server.MongoServer;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.support.lifecycle.BackendInstance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares a parallel Scan with a plain one, and that with the key-ordered snapshot stream. */
record ScanBenchmark(Report report, Scratch folder, String backend) {
  private static final int ITEMS = Integer.getInteger("stillpoint.bench.items", 200_000);
  private static final int SEGMENTS = 256;
  private static final Pattern END =
      Pattern.compile("\"Count\":(\\d+),\"ScannedCount\":\\d+(?:,\"LastEvaluatedKey\":(.*))?}");

  static void runOnSqlite(Report report) throws Exception {
    try (Scratch folder = Scratch.create("scan")) {
      ScanBenchmark benchmark = new ScanBenchmark(report, folder, "SQLite");
      BulkLoader.createOnSqlite(folder, ScanBenchmark::item, BulkLoader.shuffled(ITEMS));
      double snapshotRate;
      try (BackendInstance instance = Instances.openSqlite(folder)) {
        snapshotRate = snapshotRate(instance);
      }
      benchmark.measure(OptionalDouble.of(snapshotRate));
    }
  }

  static void runOnPostgres(Report report) throws Exception {
    try (Scratch folder = Scratch.create("scan");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      BulkLoader.createTable(folder);
      double snapshotRate;
      try (BackendInstance instance = postgres.open(StepListener.NONE)) {
        load(instance);
        postgres.settle();
        snapshotRate = snapshotRate(instance);
      }
      new ScanBenchmark(report, folder, "PostgreSQL").measure(OptionalDouble.of(snapshotRate));
    }
  }

  static void runOnMongo(Report report) throws Exception {
    try (Scratch folder = Scratch.create("scan");
        MongoServer mongo = new MongoServer()) {
      mongo.configureAsDefault(folder);
      BulkLoader.createTable(folder);
      try (BackendInstance instance = mongo.open()) {
        load(instance);
      }
      new ScanBenchmark(report, folder, "MongoDB").measure(OptionalDouble.empty());
    }
  }

  static void runOnCassandra(Report report) throws Exception {
    try (Scratch folder = Scratch.create("scan");
        CassandraServer cassandra = new CassandraServer()) {
      cassandra.configureAsDefault(folder);
      BulkLoader.createTable(folder);
      try (BackendInstance instance = cassandra.open(Interceptor.NONE);
          Database database = cassandra.connect()) {
        CassandraLoader.load(
            database, BulkLoader.table(instance.storage()), BulkLoader::item, ITEMS);
      }
      new ScanBenchmark(report, folder, "Cassandra").measure(OptionalDouble.empty());
    }
  }

  /** Gives each item its own partition key, so that no two neighbors need share a segment. */
  private static Map<String, AttributeValue> item(int number) {
    Map<String, AttributeValue> item = new HashMap<>(BulkLoader.item(number, 430));
    item.put("pk", AttributeValue.s("p" + (1_000_000 + number)));
    return item;
  }

  private static void load(BackendInstance instance) throws IOException {
    BulkLoader.load(
        instance.storage(),
        BulkLoader.table(instance.storage()),
        ScanBenchmark::item,
        BulkLoader.shuffled(ITEMS));
  }

  /** Reads in this process while no server runs, because a SQLite file has only one owner. */
  private static double snapshotRate(BackendInstance instance) throws Exception {
    StoredTable table = BulkLoader.table(instance.storage());
    Contender snapshot =
        Contender.scan(
            "snapshot", ITEMS, () -> SnapshotBenchmark.readSnapshot(instance, table, true));
    snapshot.warmUp().call();
    return rates(snapshot).median();
  }

  private static Samples rates(Contender contender) throws Exception {
    List<Double> rates = new ArrayList<>();
    for (int round = 0; round < Comparison.ROUNDS; round++) {
      rates.add(contender.measure().call().value());
    }
    return new Samples(rates);
  }

  private void measure(OptionalDouble snapshotRate) throws Exception {
    report.heading("scan on %s: %,d items of 450 bytes, one request at a time", backend, ITEMS);
    try (ServerProcess server = ServerProcess.startOn(folder, "")) {
      server.shell().awaitInstances();
      Contender count = scan(server.client(), "COUNT", 1);
      Contender plain = scan(server.client(), "ALL_ATTRIBUTES", 1);
      Contender parallel = scan(server.client(), "ALL_ATTRIBUTES", SEGMENTS);
      plain.measure().call();
      report.line(
          "first %s, with any index build: %s", parallel.name(), parallel.measure().call().text());
      report.line(
          "8 segments: %s", scan(server.client(), "ALL_ATTRIBUTES", 8).measure().call().text());
      report.evaluate(
          Goal.atMost(SEGMENTS + " segments on " + backend, "x one Scan", 3), plain, parallel);
      if (snapshotRate.isPresent()) {
        double baseline = snapshotRate.getAsDouble();
        report.line("snapshot in key order: %,.0f/s", baseline);
        count.warmUp().call();
        for (Contender scan : List.of(count, plain)) {
          report.evaluate(
              Goal.atLeast(scan.name() + " on " + backend, "snapshot", 0.6),
              rates(scan).median() / baseline);
        }
      }
    }
  }

  private static Contender scan(Client client, String select, int segments) {
    return Contender.scan(
        "Scan of " + select + (segments == 1 ? "" : " in " + segments + " segments"),
        ITEMS,
        () -> {
          long items = 0;
          for (int segment = 0; segment < segments; segment++) {
            items +=
                readPages(
                    client,
                    "\"TableName\":\"bench\",\"Select\":\"%s\",\"TotalSegments\":%d,\"Segment\":%d"
                        .formatted(select, segments, segment));
          }
          return items;
        });
  }

  private static long readPages(Client client, String members) throws Exception {
    long items = 0;
    String start = "";
    while (start != null) {
      String page = client.call("Scan", "{" + members + start + "}");
      Matcher end = END.matcher(page);
      if (!end.find(page.lastIndexOf("\"Count\":"))) {
        throw new IOException("Scan returned no count");
      }
      items += Long.parseLong(end.group(1));
      start = end.group(2) == null ? null : ",\"ExclusiveStartKey\":" + end.group(2);
    }
    return items;
  }
}
