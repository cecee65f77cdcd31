package io.stillpoint.bench;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.junit.Stillpoint;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Measures how long a test waits for the JUnit extension's server, up to its first response. */
final class ExtensionBenchmark {
  private static final int TESTS = 20;
  private static final List<Double> millis = new ArrayList<>();

  /** When the previous test ended, so that the reset of its server counts. */
  private static long start;

  private ExtensionBenchmark() {}

  static final class Sample {
    @RepeatedTest(TESTS)
    void leavesTable(@Stillpoint URI endpoint) throws IOException {
      call(endpoint, "ListTables", "{}");
      millis.add((System.nanoTime() - start) / 1e6);
      call(endpoint, "CreateTable", BenchTable.DEFINITION);
      call(
          endpoint, "PutItem", "{\"TableName\":\"bench\",\"Item\":{" + BenchTable.key(0, 0) + "}}");
      start = System.nanoTime();
    }
  }

  private static void call(URI endpoint, String operation, String body) throws IOException {
    HttpURLConnection call = (HttpURLConnection) endpoint.toURL().openConnection();
    call.setRequestProperty("Content-Type", "application/x-amz-json-1.0");
    call.setRequestProperty("X-Amz-Target", "DynamoDB_20120810." + operation);
    call.setDoOutput(true);
    call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    call.getInputStream().close();
  }

  static void run(Report report) throws IOException {
    report.heading(
        "junit: from the end of one test to the next one's first response, %d tests", TESTS);
    var results = new SummaryGeneratingListener();
    var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Sample.class));
    start = System.nanoTime();
    LauncherFactory.create().execute(request.build(), results);
    if (!results.getSummary().getFailures().isEmpty()) {
      throw new IOException(results.getSummary().getFailures().get(0).getException());
    }
    report.line("the first test, with JUnit's own start: %,.0f ms", millis.get(0));
    report.evaluate(
        Goal.atMost("A later test has its server", "ms", 100),
        new Samples(millis.subList(1, TESTS)));
  }
}
