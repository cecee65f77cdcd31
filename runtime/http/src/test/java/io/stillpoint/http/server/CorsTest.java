package io.stillpoint.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.request.Response;
import io.stillpoint.http.server.RawClient.RawResponse;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DDB-10")
class CorsTest extends ServerTest {
  private static final String APP = "https://app.example.com";
  private static final String ALLOW_ORIGIN = "access-control-allow-origin";
  private static final String CHECKSUM = "x-amz-crc32";

  private RawResponse preflight(String origin) throws IOException {
    return connect()
        .call(
            "OPTIONS / HTTP/1.1\r\nHost: localhost\r\nOrigin: "
                + origin
                + "\r\nAccess-Control-Request-Method: POST\r\nAccess-Control-Request-Headers: authorization,x-amz-target\r\n\r\n");
  }

  private RawResponse post(String operation, String origin) throws IOException {
    return connect().call(RawClient.post(operation, "{}", "Origin: " + origin));
  }

  @Test
  void allowsOriginOnceConfigured() throws Exception {
    start();
    assertEquals(403, preflight(APP).status());
    assertEquals(403, post("Echo", APP).status());

    server().apply(settings("corsOrigins", "http://localhost:3000, " + APP));
    RawResponse preflight = preflight(APP);
    assertEquals(200, preflight.status());
    assertEquals(APP, preflight.header(ALLOW_ORIGIN));
    assertEquals("authorization,x-amz-target", preflight.header("access-control-allow-headers"));
    assertEquals(APP, post("Echo", APP).header(ALLOW_ORIGIN));
    assertEquals(APP, post("", APP).header(ALLOW_ORIGIN), "errors are readable too");
  }

  @Test
  void sendsBrowsersNoChecksumOfCompressedBytes() throws Exception {
    start("corsOrigins", APP);
    assertNull(compressedResponse("Origin: " + APP).header(CHECKSUM));
    assertNull(compressedResponse("Sec-Fetch-Mode: cors").header(CHECKSUM));
    assertNotNull(compressedResponse("User-Agent: aws-sdk-java").header(CHECKSUM));
    assertNotNull(post("Echo", APP).header(CHECKSUM), "a plain response");
  }

  private RawResponse compressedResponse(String header) throws Exception {
    RawClient client = connect().send(RawClient.post("GetItem", "{}", header));
    engine
        .next()
        .reply()
        .accept(new Response(200, Bytes.utf8("compressed"), () -> {}, "gzip", null));
    return client.read();
  }

  @Test
  void rejectsOtherOrigins() throws Exception {
    start("corsOrigins", APP);
    for (String origin :
        List.of(APP + ".evil.test", APP + ":8443", "http://app.example.com", "null")) {
      assertEquals(403, preflight(origin).status());
      assertNull(preflight(origin).header(ALLOW_ORIGIN));
      assertEquals(403, post("Echo", origin).status());
      assertNull(post("Echo", origin).header(ALLOW_ORIGIN));
    }
  }

  /** After DNS rebinding, a page is of the same origin as the server, and sends no preflight. */
  @Test
  void rejectsReboundPageOnEveryAddress() throws Exception {
    start("host", "0.0.0.0");
    URI loopback = URI.create("http://127.0.0.1:" + server().address().getPort());
    try (RawClient client = new RawClient(loopback)) {
      for (String origin : List.of("http://evil.test:8000", "null", "")) {
        String request = RawClient.post("Echo", "{}", "Origin: " + origin);
        assertEquals(403, client.call(request.replace("localhost", "evil.test")).status(), origin);
      }
      String fromSdk = RawClient.post("Echo", "{}").replace("localhost", "tables.test");
      assertEquals(200, client.call(fromSdk).status());
    }
  }
}
