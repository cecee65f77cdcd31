package io.stillpoint.bench.workload;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.server.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that a run did the work that its rate claims. */
record WorkloadVerifier(Client client, Workload workload, String runId) {
  private static final int ITEM_BYTES = 450;

  /** The filter passes 10 of a Query's 20 items on average. */
  private static final int MIN_QUERY_ITEMS = 8;

  /**
   * Requests that were in flight at the end of the run can still change an item during its check.
   */
  private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

  /** Creates the run's own counter item, which late requests of other runs cannot change. */
  void prepare() throws IOException, InterruptedException {
    if (workload == Workload.HOT) {
      var _ =
          client.call(
              "PutItem",
              """
              {"TableName":"bench","Item":{%s,"hits":{"N":"0"},"data":{"S":"%s"}}}
              """
                  .formatted(counterKey(), "x".repeat(427)));
    }
  }

  void verify(Wrk.Result run) throws IOException, InterruptedException {
    if (workload == Workload.HOT) {
      long hits = Long.parseLong(attribute(get("bench", counterKey()), "hits"));
      require(
          hits >= run.succeeded() && hits <= run.sent(),
          "the counter is %d after %d acknowledged of %d sent increments"
              .formatted(hits, run.succeeded(), run.sent()));
    } else if (run.failed() == 0 && run.succeeded() > 0) {
      // Other runs miss a target anyway, and their samples may include failed requests.
      int items =
          switch (workload) {
            case GET -> 1;
            case QUERY -> MIN_QUERY_ITEMS;
            default -> 0;
          };
      require(
          run.meanBytes() >= items * ITEM_BYTES,
          "responses have only " + run.meanBytes() + " bytes on average");
      for (Wrk.Write write : run.writes()) {
        Deadline deadline = Deadline.after(SETTLE_TIMEOUT);
        while (!isStored(write)) {
          require(!deadline.hasPassed(), write + " is missing from the table or an index");
        }
      }
    }
  }

  /**
   * Returns whether the item has a version of this run, and each index has it under that version.
   */
  private boolean isStored(Wrk.Write write) throws IOException, InterruptedException {
    String item =
        get(
            write.table(),
            BenchTable.key(
                write.number() / BenchTable.PER_PARTITION,
                write.number() % BenchTable.PER_PARTITION));
    return attribute(item, "v").startsWith(runId)
        && (write.table().equals("bench")
            || (isIndexed(item, "byA", "a") && isIndexed(item, "byB", "b")));
  }

  private boolean isIndexed(String item, String index, String key)
      throws IOException, InterruptedException {
    String found =
        client.call(
            "Query",
            """
            {"TableName":"indexed","IndexName":"%s","KeyConditionExpression":"%s = :key AND v = :v",
             "ExpressionAttributeValues":{":key":{"S":"%s"},":v":{"S":"%s"}}}
            """
                .formatted(index, key, attribute(item, key), attribute(item, "v")));
    return attribute(found, "data").equals(attribute(item, "data"));
  }

  private String counterKey() {
    return "\"pk\":{\"S\":\"hot\"},\"sk\":{\"S\":\"" + runId + "\"}";
  }

  private String get(String table, String key) throws IOException, InterruptedException {
    return client.call(
        "GetItem",
        "{\"TableName\":\"%s\",\"Key\":{%s},\"ConsistentRead\":true}".formatted(table, key));
  }

  /** Returns the first string or number with this name in a response, or an empty string. */
  private static String attribute(String response, String name) {
    Matcher value = Pattern.compile("\"" + name + "\":\\{\"[SN]\":\"([^\"]*)").matcher(response);
    return value.find() ? value.group(1) : "";
  }

  private void require(boolean condition, String problem) throws IOException {
    if (!condition) {
      throw new IOException("Workload '" + workload + "' failed verification: " + problem);
    }
  }
}
