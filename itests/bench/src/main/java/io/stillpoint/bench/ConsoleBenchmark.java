package io.stillpoint.bench;

import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.bench.server.PostgresServer;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Measures how long the operator's tools take to respond when the server has many tables. */
final class ConsoleBenchmark {
  private static final int TABLES = 1000;
  private static final int ROUNDS = 5;

  /** Longer than the time for which the server reuses a listing or a small table's size. */
  private static final long PAUSE_MILLIS = 1100;

  private static final String CREATE_TABLE =
      """
      {"TableName":"table%04d","BillingMode":"PAY_PER_REQUEST",
       "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"}],
       "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"}]}\
      """;

  /** Everything that any page but Plugins reads. No page needs all of it. */
  private static final List<String> CONSOLE_RESOURCES =
      List.of(
          "session",
          "requests",
          "backends",
          "swaps",
          "jobs",
          "poller",
          "health",
          "metrics",
          "tables",
          "table:000000000000:table0500",
          "archives:000000000000:table0500",
          "verifications:000000000000:table0500",
          "backups:",
          "archives",
          "migrations",
          "servers");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Report report;

  ConsoleBenchmark(Report report) {
    this.report = report;
  }

  void run() throws Exception {
    report.heading("console: %d tables", TABLES);
    try (ServerProcess server = ServerProcess.start(ServerKind.STILLPOINT)) {
      measure("SQLite", server);
    }
    try (Scratch folder = Scratch.create("console");
        PostgresServer postgres = new PostgresServer()) {
      postgres.configureAsHome(folder);
      try (ServerProcess server = ServerProcess.startOn(folder, "")) {
        measure("PostgreSQL", server);
      }
    }
  }

  private void measure(String backend, ServerProcess server) throws Exception {
    for (int i = 0; i < TABLES; i++) {
      server.client().call("CreateTable", CREATE_TABLE.formatted(i));
    }
    String url = server.shell().run("console:token").get(0).split(" ", -1)[1];
    time("table:list on " + backend, () -> listTables(server));
    time("Console data on " + backend, () -> readConsole(url));
  }

  /** Times an action that returns a listing of the tables. */
  private void time(String metric, Callable<String> action) throws Exception {
    List<Double> millis = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      Thread.sleep(PAUSE_MILLIS);
      long start = System.nanoTime();
      String listing = action.call();
      millis.add((System.nanoTime() - start) / 1e6);
      if (Pattern.compile("table\\d{4}")
                  .matcher(listing)
                  .results()
                  .map(MatchResult::group)
                  .distinct()
                  .count()
              != TABLES
          || listing.contains("UNAVAILABLE")) {
        throw new IOException(metric + " did not list every table");
      }
    }
    report.evaluate(Goal.atMost(metric, "ms", 1000), new Samples(millis));
  }

  private static String listTables(ServerProcess server) throws IOException {
    // Shell.run would block, because the listing can exceed the pipe's buffer.
    Process client = server.shell().start("table:list");
    try {
      return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      client.destroyForcibly();
    }
  }

  private String readConsole(String url) throws IOException, InterruptedException {
    StringBuilder bodies = new StringBuilder();
    for (String resource : CONSOLE_RESOURCES) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(url + "/api/" + resource))
              .timeout(Duration.ofSeconds(30))
              .build();
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException("Cannot read " + resource + ": " + response.body());
      }
      bodies.append(response.body());
    }
    return bodies.toString();
  }
}
