package io.stillpoint.http.server;

import static io.stillpoint.http.server.RawClient.post;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.http.server.RawClient.RawResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests request header validation and response headers. */
@Tag("DDB-9")
class ProtocolTest extends ServerTest {
  private static final String NOT_AN_API_REQUEST = "<UnknownOperationException/>\n";

  @Test
  void sendsDynamoDbResponseHeaders() throws Exception {
    start();
    RawResponse response = connect().call(post("Echo", "{\"a\":\"\u00e4\"}"));
    assertEquals(200, response.status());
    assertEquals("{\"a\":\"\u00e4\"}", response.text());
    assertEquals("application/x-amz-json-1.0", response.header("content-type"));
    assertEquals("Server", response.header("server"));
    assertEquals("keep-alive", response.header("connection"));
    assertTrue(response.header("x-amzn-requestid").matches("[0-9A-Z]{52}"));
    String date = response.header("date");
    assertTrue(date.matches("\\w{3}, \\d{2} \\w{3} \\d{4} \\d{2}:\\d{2}:\\d{2} GMT"), date);
    assertNull(response.header("access-control-allow-origin"));
  }

  @Test
  void passesOperationBodyAndRequestIdToEngine() throws Exception {
    start();
    RawClient client = connect();
    client.send(post("GetItem", "{\"x\":1}"));
    TestEngine.Pending pending = engine.next();
    assertEquals("GetItem", pending.request().operation());
    assertEquals("{\"x\":1}", pending.request().body().utf8());
    assertEquals("000000000000", pending.request().caller().account());
    pending.respond("{}");
    assertEquals(pending.request().id(), client.read().header("x-amzn-requestid"));
    assertNotEquals(
        pending.request().id(), client.call(post("Echo", "{}")).header("x-amzn-requestid"));
  }

  @Test
  void passesRequestedHostToEngine() throws Exception {
    start("hosts", "tables.example");
    RawClient client = connect();
    client.send(post("A", "{}").replaceFirst("Host: .*", "Host: tables.example:99"));
    assertEquals("tables.example:99", host(client));
    client.send(post("A", "{}").replaceFirst("POST /", "POST http://localhost/"));
    assertEquals("localhost", host(client));
    client.send(post("A", "{}").replace("HTTP/1.1", "HTTP/1.0").replaceFirst("Host: .*\r\n", ""));
    assertEquals(server().address().getAuthority(), host(client));
  }

  @Test
  @Tag("IAM-1")
  void passesSocketsPeerWhateverHeadersClaim() throws Exception {
    start();
    connect()
        .send(
            post("A", "{}")
                .replace(
                    "Host:", "X-Forwarded-For: 10.0.0.1\r\nX-Forwarded-Proto: https\r\nHost:"));
    TestEngine.Pending pending = engine.next();
    pending.respond("{}");
    assertEquals(new Caller.Peer("127.0.0.1", false), pending.request().caller().peer());
  }

  private String host(RawClient client) throws Exception {
    TestEngine.Pending pending = engine.next();
    pending.respond("{}");
    assertEquals(200, client.read().status());
    return pending.request().caller().host();
  }

  @ParameterizedTest
  @ValueSource(strings = {"application/json", "Application/JSON; charset=utf-8"})
  void echoesContentType(String type) throws Exception {
    start();
    RawResponse response =
        connect().call(post("Echo", "{}").replace("application/x-amz-json-1.0", type));
    assertEquals(200, response.status());
    assertEquals("application/json", response.header("content-type"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"text/plain", "application/x-amz-json-1.1", "application/x-amz-json-2.0", "x", ""})
  void returns404ForOtherContentTypes(String type) throws Exception {
    start();
    RawResponse response =
        connect().call(post("Echo", "{}").replace("application/x-amz-json-1.0", type));
    assertEquals(404, response.status());
    assertEquals(NOT_AN_API_REQUEST, response.text());
    // The checksum that dynalite recorded from DynamoDB for this body.
    assertEquals("3552371480", response.header("x-amz-crc32"));
  }

  /** Clients such as ScalarDB point their other AWS clients at DynamoDB's endpoint too. */
  @ParameterizedTest
  @CsvSource({
    "/, x-amz-json-1.1, X-Amz-Target: AnyScaleFrontendService.DeleteScalingPolicy",
    "/, x-amz-json-1.0, X-Amz-Target: AmazonSQS.SendMessage",
    "/, x-amz-cbor-1.1, X-Amz-Target: Kinesis_20131202.PutRecord",
    "/functions, json, Authorization: AWS4-HMAC-SHA256 Credential=k/20260101/eu/lambda/aws4_request"
  })
  void rejectsCallToAnotherServiceAsInvalidAction(String path, String type, String header)
      throws Exception {
    start();
    RawClient client = connect();
    RawResponse response =
        client.call(
            "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/%s\r\n%s\r\nContent-Length: 2\r\n\r\n{}"
                .formatted(path, type, header));
    assertEquals(400, response.status());
    assertTrue(response.text().contains("#InvalidAction\""), response.text());
    assertEquals(200, client.call(post("Echo", "{}")).status(), "the connection stays usable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUT", "DELETE", "PATCH", "OPTIONS", "TRACE", "BREW"})
  void returns404ForOtherMethods(String method) throws Exception {
    start();
    RawClient client = connect();
    RawResponse response =
        client.call(
            post("Echo", "{}", "Access-Control-Request-Method: POST").replaceFirst("POST", method));
    assertEquals(404, response.status());
    assertEquals(NOT_AN_API_REQUEST, response.text());
    assertTrue(response.headers().keySet().stream().noneMatch(n -> n.startsWith("access-control")));
    assertEquals(200, client.call(post("Echo", "{}")).status(), "the connection stays usable");
  }

  @Test
  void reportsHealthOnGet() throws Exception {
    start("region", "eu-west-1");
    RawResponse response = connect().call("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertEquals(200, response.status());
    assertEquals("healthy: dynamodb.eu-west-1.amazonaws.com ", response.text());
  }

  @Test
  void rejectsHeadAndOtherPaths() throws Exception {
    start();
    RawClient client = connect();
    for (String host : List.of("localhost", "unknown.example")) {
      RawResponse head = connect().call("HEAD / HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
      assertEquals(host.equals("localhost") ? 404 : 403, head.status());
      assertEquals("", head.text(), "a response to HEAD must have no body");
    }
    assertEquals(404, client.call("GET /shell HTTP/1.1\r\nHost: localhost\r\n\r\n").status());
    RawResponse response = client.call(post("Echo", "{}").replaceFirst("POST /", "POST /shell"));
    assertEquals(404, response.status());
    assertEquals(NOT_AN_API_REQUEST, response.text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"DynamoDB_20111205.Echo", "DynamoDB_20120810.", "DynamoDB_20120810", "Echo", ""})
  void rejectsUnknownApiVersion(String target) throws Exception {
    start();
    RawResponse response =
        connect().call(post("Echo", "{}").replace("DynamoDB_20120810.Echo", target));
    assertEquals(400, response.status());
    assertEquals(
        "{\"__type\":\"com.amazon.coral.service#UnknownOperationException\"}", response.text());
    assertEquals("application/x-amz-json-1.0", response.header("content-type"));
  }

  @Test
  void rejectsMissingTarget() throws Exception {
    start();
    RawResponse response = connect().call(post("Echo", "{}").replace("X-Amz-Target", "X-Other"));
    assertEquals(400, response.status());
    assertTrue(response.text().contains("#UnknownOperationException\""));
  }

  @Test
  void needsNoContentTypeWithoutBody() throws Exception {
    start();
    RawResponse response = connect().call("POST / HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertEquals(400, response.status());
    assertEquals("application/json", response.header("content-type"));
  }

  @ParameterizedTest
  @Tag("DDB-10")
  @ValueSource(
      strings = {
        "localhost",
        "LOCALHOST:8000",
        "127.0.0.1",
        "127.0.0.1:1",
        "[::1]:8000",
        "[::1]",
        "tables.example:8000"
      })
  void acceptsAllowedHosts(String host) throws Exception {
    start("hosts", "tables.example");
    RawResponse response = connect().call(post("Echo", "{}").replace("localhost:8000", host));
    assertEquals(200, response.status());
  }

  @ParameterizedTest
  @Tag("DDB-10")
  @ValueSource(
      strings = {
        "evil.example",
        "localhost.evil.example",
        "evil.example:8000",
        "127.0.0.1.evil.example",
        "localhost:8000.evil.example",
        "[::2]",
        "[::1",
        "[::1]x",
        "\"<script>"
      })
  void rejectsUnknownHosts(String host) throws Exception {
    start();
    RawResponse response = connect().call(post("Echo", "{}").replace("localhost:8000", host));
    assertEquals(403, response.status());
    assertTrue(response.text().contains("is not a name of this server"), response.text());
    assertEquals(0, engine.waiting());
  }

  @Test
  @Tag("DDB-10")
  void validatesHostOfAbsoluteTarget() throws Exception {
    start();
    String request = post("Echo", "{}");
    assertEquals(
        200,
        connect().call(request.replaceFirst("POST /", "POST http://localhost:8000/")).status());
    assertEquals(
        403, connect().call(request.replaceFirst("POST /", "POST http://evil.example/")).status());
  }

  @Test
  @Tag("DDB-10")
  void rejectsMissingOrDuplicateHost() throws Exception {
    start();
    RawResponse missing =
        connect().call(post("Echo", "{}").replace("Host: localhost:8000\r\n", ""));
    assertEquals(400, missing.status());
    assertEquals(400, connect().call(post("Echo", "{}", "Host: localhost")).status());
  }

  @Test
  @Tag("DDB-10")
  void acceptsAnyOrNoCredentials() throws Exception {
    start();
    String credential =
        "Authorization: AWS4-HMAC-SHA256 Credential=x/20260101/eu/dynamodb/aws4_request,"
            + " SignedHeaders=host, Signature=00";
    assertEquals(200, connect().call(post("Echo", "{}", credential)).status());
    assertEquals(200, connect().call(post("Echo", "{}")).status());
  }

  @Test
  void returns503WithoutEngine() throws Exception {
    start((io.stillpoint.engine.request.RequestHandler) null);
    RawResponse response = connect().call(post("GetItem", "{}"));
    assertEquals(503, response.status());
    assertTrue(response.text().contains("#ServiceUnavailable\""), response.text());
    assertTrue(response.text().contains("io.stillpoint.engine"), response.text());
  }

  @Test
  void servesJdkHttpClient() throws Exception {
    URI address = start().address();
    HttpClient client = HttpClient.newHttpClient();
    String body = "{\"k\":\"" + "x".repeat(300_000) + "\"}";
    for (boolean expect : new boolean[] {false, true}) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(address)
                  .header("Content-Type", "application/x-amz-json-1.0")
                  .header("X-Amz-Target", "DynamoDB_20120810.Echo")
                  .expectContinue(expect)
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode());
      assertEquals(body, response.body());
    }
  }
}
