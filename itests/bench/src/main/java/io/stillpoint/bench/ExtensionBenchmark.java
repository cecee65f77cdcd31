package io.stillpoint.bench;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.measure.Samples;
import io.stillpoint.junit.Stillpoint;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Measures how long a test waits for the JUnit extension's server, up to its first response. */
final class ExtensionBenchmark {
  private static final int STARTS = 7;
  private static final List<Double> seconds = new ArrayList<>();

  private ExtensionBenchmark() {}

  static final class Sample {
    private long start;

    /** JUnit resolves the test's parameter after this. */
    @BeforeEach
    void startClock() {
      start = System.nanoTime();
    }

    @Test
    void listsTables(@Stillpoint URI endpoint) throws IOException {
      HttpURLConnection call = (HttpURLConnection) endpoint.toURL().openConnection();
      call.setRequestProperty("Content-Type", "application/x-amz-json-1.0");
      call.setRequestProperty("X-Amz-Target", "DynamoDB_20120810.ListTables");
      call.setDoOutput(true);
      call.getOutputStream().write("{}".getBytes(StandardCharsets.UTF_8));
      call.getInputStream().close();
      seconds.add((System.nanoTime() - start) / 1e9);
    }
  }

  static void run(Report report) throws IOException {
    report.heading("junit: from a test's request for a server to its response, %d times", STARTS);
    for (int i = 0; i < STARTS; i++) {
      var results = new SummaryGeneratingListener();
      var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Sample.class));
      LauncherFactory.create().execute(request.build(), results);
      if (!results.getSummary().getFailures().isEmpty()) {
        throw new IOException(results.getSummary().getFailures().get(0).getException());
      }
      report.line("test %d: %.2f s", i + 1, seconds.get(i));
    }
    report.evaluate(Goal.atMost("The extension is ready", "s", 2), new Samples(seconds));
  }
}
