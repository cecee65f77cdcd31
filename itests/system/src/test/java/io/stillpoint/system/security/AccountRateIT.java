package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.kill.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Sends requests that cannot succeed with read-only keys of accounts that may send one a second.
 */
@Tag("OPS-15")
class AccountRateIT {
  private static final String THROTTLED = "RequestLimitExceeded";
  private static final int REQUESTS = 16;

  @TempDir private static Path data;
  private static ServerProcess server;

  @BeforeAll
  static void start() throws Exception {
    server =
        ServerProcess.start(
            data, Map.of("stillpoint.cfg", List.of("account.*.requestsPerSecond=1")));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void countsInvalidAndDeniedRequests() throws Exception {
    AwsCredentialsIdentity key = readOnlyKey("111111111111");
    for (String body : List.of("{", "{'TableName':'Orders','Item':{'k':{'N':'1'}}}")) {
      ApiRequest request = put(body).signed(key);
      List<String> outcomes = Stream.generate(request::outcome).limit(REQUESTS).toList();
      assertTrue(outcomes.contains(THROTTLED), outcomes::toString);
    }
  }

  /** The first body counts as 15 requests, so the others are refused before they are inflated. */
  @Test
  void chargesInflatedSize() throws Exception {
    String values = "{\"N\":\"1\"},".repeat(1_500_000) + "{\"N\":\"1\"}";
    byte[] body = gzip("{\"TableName\":\"Orders\",\"Item\":{\"v\":{\"L\":[" + values + "]}}}");
    ApiRequest signed =
        put("")
            .withHeader("Content-Encoding", "gzip")
            .signed(
                readOnlyKey("222222222222"),
                0,
                signing -> signing.payload(ContentStreamProvider.fromByteArray(body)));
    HttpRequest.BodyPublisher publisher = HttpRequest.BodyPublishers.ofByteArray(body);

    assertTrue(signed.send(publisher).contains("ValidationException"));
    assertEquals(
        REQUESTS,
        Stream.generate(() -> signed.send(publisher))
            .limit(REQUESTS)
            .filter(response -> response.contains(THROTTLED))
            .count());
  }

  private static ApiRequest put(String body) {
    return ApiRequest.of(server.endpoint(), "DynamoDB_20120810.PutItem", body);
  }

  private static AwsCredentialsIdentity readOnlyKey(String account) throws Exception {
    JsonNode key =
        new ObjectMapper()
            .readTree(
                server.command(
                    "key:create",
                    "key" + account,
                    "--json",
                    "--role=read-only",
                    "--account=" + account));
    return AwsCredentialsIdentity.create(
        key.get("accessKeyId").asText(), key.get("secretAccessKey").asText());
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }
}
