package io.stillpoint.bench;

import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Comparison;
import io.stillpoint.bench.measure.Contender;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.Scratch;
import io.stillpoint.bench.server.ServerKind;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Compares GetItem on a server that verifies signatures and table patterns with a server that has
 * no keys. Both record metrics. Both receive signed requests, as they would from any SDK; these are
 * signed in advance, so that the client's cost is not measured.
 */
final class SignedRequestBenchmark {
  private static final Duration WARM_UP = Duration.ofSeconds(15);
  private static final Duration RUN = Duration.ofSeconds(4);
  private static final int PARTITIONS = 100;

  private SignedRequestBenchmark() {}

  static void run(Report report) throws Exception {
    report.heading(
        "signed: GetItem with and without authentication, 32 connections, %d rounds of %d s",
        Comparison.ROUNDS, RUN.toSeconds());
    try (Scratch folder = Scratch.create("signed");
        ServerProcess secured = ServerProcess.start(ServerKind.STILLPOINT);
        ServerProcess open = ServerProcess.start(ServerKind.STILLPOINT)) {
      Path requests = folder.resolve("requests");
      Contender signed = prepare("signed", secured, requests);
      Contender unverified = prepare("no keys", open, requests);
      List<String> key =
          secured.shell().run("key:create", "bench", "--role=read-only", "--tables=bench*").stream()
              .filter(line -> line.startsWith("export "))
              .map(line -> line.split("=", 2)[1])
              .toList();
      writeRequests(requests, AwsCredentialsIdentity.create(key.get(0), key.get(1)));
      report.evaluate(Goal.atLeast("Signed GetItem", "no keys", 0.85), signed, unverified);
    }
  }

  private static Contender prepare(String name, ServerProcess server, Path requests)
      throws Exception {
    BenchTable.createTable(server.client());
    BenchTable.load(server.client(), PARTITIONS);
    int minBytes = BenchTable.requireItem(server.client(), 0, 0);
    return new Wrk(server.client().endpoint(), "@" + requests, PARTITIONS)
        .contender(name, minBytes, WARM_UP, RUN);
  }

  private static void writeRequests(Path file, AwsCredentialsIdentity key) throws IOException {
    SdkHttpRequest head =
        SdkHttpRequest.builder()
            .uri(URI.create("http://localhost/"))
            .method(SdkHttpMethod.POST)
            .putHeader("Content-Type", "application/x-amz-json-1.0")
            .putHeader("X-Amz-Target", "DynamoDB_20120810.GetItem")
            .build();
    AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < PARTITIONS * BenchTable.PER_PARTITION; i++) {
        String body =
            String.format(
                Locale.ROOT,
                "{\"TableName\":\"bench\",\"Key\":{\"pk\":{\"S\":\"p%04d\"},\"sk\":{\"S\":\"s%03d\"}}}",
                i % PARTITIONS,
                i / PARTITIONS);
        StringBuilder text = new StringBuilder("POST / HTTP/1.1\r\n");
        signer
            .sign(
                signing ->
                    signing
                        .identity(key)
                        .request(
                            head.copy(
                                request ->
                                    request.putHeader(
                                        "Content-Length", Integer.toString(body.length()))))
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "dynamodb")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
            .request()
            .forEachHeader((name, values) -> text.append(name + ": " + values.get(0) + "\r\n"));
        out.write(text + "\r\n" + body + "\f");
      }
    }
  }
}
