package io.stillpoint.bench;

import static io.stillpoint.bench.load.Json.json;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Json;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.load.TableStream;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.workload.Backend;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Derives the sequential round trips of requests from their latency, for {@link NetworkBenchmark}.
 */
record RoundTrips(Report report, Backend backend, ProductionTable table, Duration delay) {
  private static final int SAMPLES = 15;
  private static final int PAGE_RECORDS = 20;

  void measure() throws Exception {
    BenchTable.createTable(table.client());
    List<String> one = List.of(table.name());
    List<String> three =
        List.of(
            table.name(),
            ProductionTable.create(table.client(), "second").name(),
            ProductionTable.create(table.client(), "third").name());

    count("PutItem", "on a plain table", () -> BenchTable.putRequest(0, 0));
    count(
        "UpdateItem",
        "with a condition, on a plain table",
        () ->
            json(
                "{'TableName':'bench','Key':%s,'UpdateExpression':'ADD n :n','ConditionExpression':'attribute_exists(pk)',"
                    + "'ExpressionAttributeValues':{':n':{'N':'1'}}}",
                ProductionTable.key(0)));
    count(
        "PutItem", "on a production table", () -> table.putRequest(ProductionTable.newVersion(0)));
    count("GetItem", "with a consistent read", () -> table.getRequest(0));
    count(
        "Query",
        "of one partition",
        () ->
            json(
                "{'TableName':'%s','KeyConditionExpression':'pk = :p','ExpressionAttributeValues':{':p':{'S':'p0000'}}}",
                table.name()));
    count(
        "TransactWriteItems",
        "with a token",
        () ->
            json(
                "{'ClientRequestToken':'%s','TransactItems':[{'Put':%s},{'Put':%s}]}",
                UUID.randomUUID(),
                table.putRequest(ProductionTable.newVersion(0)),
                table.putRequest(ProductionTable.newVersion(1))));
    compareBatches(
        "BatchWriteItem",
        one,
        three,
        () ->
            json(
                "[{'PutRequest':{'Item':%s}},{'PutRequest':{'Item':%s}}]",
                ProductionTable.newVersion(0), ProductionTable.newVersion(100)));
    compareBatches(
        "BatchGetItem",
        one,
        three,
        () ->
            json(
                "{'ConsistentRead':true,'Keys':[%s,%s]}",
                ProductionTable.key(0), ProductionTable.key(100)));
    measureGetRecords();
  }

  private void compareBatches(
      String operation, List<String> one, List<String> three, Supplier<String> part)
      throws Exception {
    long single = count(operation, "over one table", () -> batch(one, part));
    evaluate(
        operation + " over three tables",
        count(operation, "over three tables", () -> batch(three, part)),
        single + 1);
  }

  private static String batch(List<String> tables, Supplier<String> part) {
    return tables.stream()
        .map(name -> json("'%s':%s", name, part.get()))
        .collect(Collectors.joining(",", "{\"RequestItems\":{", "}}"));
  }

  /** Follows a stream from its start, while a writer keeps records waiting for the sequencer. */
  private void measureGetRecords() throws Exception {
    URI endpoint = table.client().endpoint();
    try (Load backlog = Load.atFullSpeed(endpoint, 1, table.batches(0))) {
      backlog.finishAfter(2 * SAMPLES);
    }
    table.awaitArchive();
    TableStream stream = new TableStream(table.client(), table.name());
    List<String> iterators = new ArrayList<>(stream.iterators("TRIM_HORIZON"));
    try (Load writer = Load.atFullSpeed(endpoint, 1, table.puts(0))) {
      long trips =
          count(
              "GetRecords with a backlog",
              () -> {
                String page = stream.read(iterators.get(0), PAGE_RECORDS);
                if (Json.values("eventID", page).isEmpty()) {
                  throw new IOException("GetRecords found no backlog: " + page);
                }
                return iterators.set(0, Json.values("NextShardIterator", page).get(0));
              });
      writer.throwIfFailed();
      evaluate("GetRecords with a backlog", trips, 3);
    }
  }

  private long count(String operation, String variant, Supplier<String> body) throws Exception {
    return count(operation + " " + variant, () -> table.client().call(operation, body.get()));
  }

  /**
   * Rounds the median down, because each trip takes the whole delay and all other work adds to it.
   */
  private long count(String name, Callable<?> request) throws Exception {
    List<Double> delays = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      long start = System.nanoTime();
      request.call();
      delays.add((System.nanoTime() - start) / (double) delay.toNanos());
    }
    Samples samples = new Samples(delays);
    long trips = (long) samples.median();
    if (trips == 0) {
      throw new IOException(name + " did not pass through the proxy");
    }
    report.line(
        "%-48s %2d trips (median %.1f delays, min %.1f)",
        name, trips, samples.median(), samples.min());
    return trips;
  }

  private void evaluate(String name, long trips, long goal) {
    if (backend != Backend.CASSANDRA) {
      report.evaluate(Goal.atMost(name + " on " + backend, "trips", (double) goal), (double) trips);
    }
  }
}
