package io.stillpoint.launcher.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends DynamoDB requests over plain HTTP, without an SDK. */
public final class Requests {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private Requests() {}

  /** Returns the endpoint address from a server's banner. */
  public static String endpoint(StillpointProcess server) throws InterruptedException {
    return server.awaitLine("  endpoint  ").strip().split(" +", 2)[1];
  }

  /** Sends a request, asserts status 200 and returns the response body. */
  public static String request(String endpoint, String operation, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(endpoint))
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }
}
