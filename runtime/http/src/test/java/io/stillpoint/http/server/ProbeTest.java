package io.stillpoint.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.http.config.Settings;
import io.stillpoint.server.config.Development;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("DEV-6")
class ProbeTest {
  @ParameterizedTest
  @CsvSource({
    Development.ENABLED + ", SERVING, 400, 400",
    Development.ENABLED + ", STARTING, 503, 503",
    Development.DYNAMODB_LOCAL + ", SERVING, 400, 400",
    "none, SERVING, 404, 200"
  })
  void answersLikeDynamoDbLocalOnlyWhenAskedAndReady(
      String property, Phase phase, int head, int get) throws Exception {
    Settings settings = Settings.of(Map.of("port", 0), Map.of(property, "true")::get);
    try (HttpServer server = new HttpServer(settings, TestEngine::new, () -> phase)) {
      RawClient.RawResponse response = probe(server, "HEAD");
      assertEquals(head, response.status());
      assertEquals("", response.text());
      assertEquals(get, probe(server, "GET").status());
    }
  }

  private static RawClient.RawResponse probe(HttpServer server, String method) throws Exception {
    try (RawClient client = new RawClient(server.address())) {
      RawClient.RawResponse response =
          client.call(method + " / HTTP/1.1\r\nHost: localhost\r\n\r\n");
      assertEquals("close", response.header("connection"));
      assertTrue(client.isClosedByServer());
      return response;
    }
  }
}
