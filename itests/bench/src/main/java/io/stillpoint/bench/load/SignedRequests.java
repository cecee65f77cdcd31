package io.stillpoint.bench.load;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.bench.server.ServerProcess;
import java.io.IOException;
import java.io.Writer;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** Signs requests in advance, so that the client's cost is not measured. Bodies must be ASCII. */
public record SignedRequests(URI endpoint, AwsCredentialsIdentity key) {
  /** Signs with a made-up key, for a server that has no keys and so verifies no signature. */
  public static SignedRequests unverified(URI endpoint) {
    return new SignedRequests(endpoint, AwsCredentialsIdentity.create("local", "local"));
  }

  /** Runs {@code key:create} with the given arguments. */
  public static SignedRequests withNewKey(ServerProcess server, List<String> arguments)
      throws IOException, InterruptedException {
    String[] command =
        Stream.concat(Stream.of("key:create"), arguments.stream()).toArray(String[]::new);
    List<String> key =
        server.shell().run(command).stream()
            .filter(line -> line.startsWith("export "))
            .map(line -> line.split("=", 2)[1])
            .toList();
    return new SignedRequests(
        server.client().endpoint(), AwsCredentialsIdentity.create(key.get(0), key.get(1)));
  }

  /** Assumes a role of the default account with one session tag, and signs as that session. */
  public SignedRequests assumeRole(String role, String tag, String value) throws IOException {
    String form =
        "Action=AssumeRole&Version=2011-06-15&RoleArn=arn:aws:iam::000000000000:role/%s&RoleSessionName=bench&Tags.member.1.Key=%s&Tags.member.1.Value=%s"
            .formatted(role, tag, value);
    Map<String, String> headers =
        Map.of("Content-Type", "application/x-www-form-urlencoded", "Connection", "close");
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      socket
          .getOutputStream()
          .write(sign("sts", headers, form).getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new SignedRequests(
          endpoint,
          AwsSessionCredentialsIdentity.create(
              element("AccessKeyId", response),
              element("SecretAccessKey", response),
              element("SessionToken", response)));
    }
  }

  private static String element(String name, String response) throws IOException {
    Matcher element = Pattern.compile("<" + name + ">([^<]+)").matcher(response);
    if (!element.find()) {
      throw new IOException("AssumeRole failed: " + response);
    }
    return element.group(1);
  }

  /** Writes a GetItem request for each item in these partitions of the {@link BenchTable}. */
  public void writeGets(Path file, int partitions) throws IOException {
    write(
        file,
        "GetItem",
        partitions * BenchTable.PER_PARTITION,
        i ->
            "{\"TableName\":\"bench\",\"Key\":{"
                + BenchTable.key(i % partitions, i / partitions)
                + "}}");
  }

  /** Writes requests in the form that {@link Wrk} reads. */
  public void write(Path file, String operation, int count, IntFunction<String> bodies)
      throws IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      for (int i = 0; i < count; i++) {
        out.write(sign(operation, bodies.apply(i)) + "\f");
      }
    }
  }

  /** Repeats a request for up to a minute, until it succeeds. */
  public void sendUntilAccepted(String operation, String body)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    while (!deadline.hasPassed()) {
      try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
        socket.getOutputStream().write(sign(operation, body).getBytes(StandardCharsets.US_ASCII));
        byte[] status = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
        if (new String(status, StandardCharsets.US_ASCII).endsWith("200")) {
          return;
        }
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    throw new IOException(operation + " did not succeed within a minute");
  }

  private String sign(String operation, String body) {
    return sign(
        "dynamodb",
        Map.of(
            "Content-Type",
            "application/x-amz-json-1.0",
            "X-Amz-Target",
            "DynamoDB_20120810." + operation),
        body);
  }

  private String sign(String service, Map<String, String> headers, String body) {
    SdkHttpRequest.Builder head =
        SdkHttpRequest.builder()
            .uri(URI.create("http://localhost/"))
            .method(SdkHttpMethod.POST)
            .putHeader("Content-Length", Integer.toString(body.length()));
    headers.forEach(head::putHeader);
    StringBuilder text = new StringBuilder("POST / HTTP/1.1\r\n");
    AwsV4HttpSigner.create()
        .sign(signing ->
            signing
                .identity(key)
                .request(head.build())
                .payload(ContentStreamProvider.fromUtf8String(body))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
        .request()
        .forEachHeader((name, values) -> text.append(name + ": " + values.get(0) + "\r\n"));
    return text + "\r\n" + body;
  }
}
