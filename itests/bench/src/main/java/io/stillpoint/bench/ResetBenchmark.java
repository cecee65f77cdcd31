package io.stillpoint.bench;

import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.Client;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Measures the reset of a development server, after a write to each of its tables. */
final class ResetBenchmark {
  private static final int TABLES = 10;
  private static final int ITEMS = 20;
  private static final int RESETS = 30;
  private static final String DEFINITION =
      """
      {"BillingMode": "PAY_PER_REQUEST",
       "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"},
                                {"AttributeName": "team", "AttributeType": "S"}],
       "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
       "GlobalSecondaryIndexes": [{"IndexName": "ByTeam", "Projection": {"ProjectionType": "ALL"},
                                   "KeySchema": [{"AttributeName": "team", "KeyType": "HASH"}]}],
       "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"}}
      """;

  private ResetBenchmark() {}

  static void run(Report report) throws IOException, InterruptedException {
    report.heading(
        "reset: %d tables, each with an index, a stream and %d items; %d resets",
        TABLES, ITEMS, RESETS);
    List<Double> millis = new ArrayList<>();
    try (Scratch folder = Scratch.create("reset")) {
      writeSeed(Files.createDirectory(ServerKind.seedFolder(folder.path())));
      try (ServerProcess server = ServerProcess.startSeeded(folder)) {
        for (int i = 0; i < RESETS; i++) {
          millis.add(writeAndReset(server.client()));
        }
      }
    }
    report.line("the first reset, right after the start: %,.0f ms", millis.get(0));
    report.evaluate(Goal.atMost("A reset of ten small tables", "ms", 200), new Samples(millis));
  }

  private static void writeSeed(Path seed) throws IOException {
    List<String> items =
        IntStream.range(0, ITEMS)
            .mapToObj(id -> "{\"id\":\"" + id + "\",\"team\":\"red\"}")
            .toList();
    for (int table = 0; table < TABLES; table++) {
      Files.writeString(seed.resolve("Table" + table + ".table.json"), DEFINITION);
      Files.write(seed.resolve("Table" + table + ".jsonl"), items);
    }
  }

  /**
   * Returns the milliseconds of the reset. A write fails if the previous reset has left its item.
   */
  private static double writeAndReset(Client client) throws IOException, InterruptedException {
    for (int table = 0; table < TABLES; table++) {
      client.call(
          "PutItem",
          """
          {"TableName": "Table%d", "Item": {"id": {"S": "new"}},
           "ConditionExpression": "attribute_not_exists(id)"}
          """
              .formatted(table));
    }
    long start = System.nanoTime();
    client.call("Stillpoint.Reset", "{}");
    return (System.nanoTime() - start) / 1e6;
  }
}
