package io.stillpoint.system.interop;

import io.stillpoint.fixtures.postgres.Ports;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** A server process whose metrics a test reads as Prometheus would. */
final class ScrapedServer implements AutoCloseable {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? (\\S+)$");

  private final int adminPort = Ports.free();
  private final String labels;
  private final ServerProcess process;
  private final DynamoDbClient client;

  ScrapedServer(Path data, Map<String, List<String>> files) throws Exception {
    labels = "job=\"stillpoint\",instance=\"" + data.getFileName() + "\"";
    Map<String, List<String>> all = new HashMap<>(files);
    all.put("io.stillpoint.admin.cfg", List.of("port=" + adminPort));
    process = ServerProcess.start(data, all);
    client = SdkClient.connect(process.endpoint(), Workloads.TIMEOUT, 1);
  }

  DynamoDbClient client() {
    return client;
  }

  /** Returns the value of each series, including {@code up}. */
  Map<String, Double> scrape() throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + "/metrics"))
            .timeout(Duration.ofSeconds(10))
            .build();
    String text;
    try {
      text = HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body() + "up 1";
    } catch (IOException e) {
      text = "up 0";
    }
    return SAMPLE
        .matcher(text)
        .results()
        .collect(Collectors.toMap(this::seriesOf, sample -> Double.valueOf(sample.group(3))));
  }

  private String seriesOf(MatchResult sample) {
    return sample.group(1)
        + "{"
        + labels
        + (sample.group(2) == null ? "" : "," + sample.group(2))
        + "}";
  }

  @Override
  public void close() {
    client.close();
    process.close();
  }
}
