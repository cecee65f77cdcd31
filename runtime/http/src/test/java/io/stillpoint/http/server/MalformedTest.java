package io.stillpoint.http.server;

import static io.stillpoint.http.server.RawClient.post;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.http.server.RawClient.RawResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that malformed or oversized HTTP receives one error and closes the connection. */
@Tag("DDB-9")
class MalformedTest extends ServerTest {
  private void assertRejected(int status, String request) throws Exception {
    RawClient client = connect();
    RawResponse response = client.call(request);
    assertEquals(status, response.status(), response.text());
    assertEquals("close", response.header("connection"));
    assertFalse(response.text().contains("Exception:"), response.text());
    client.endOutput();
    assertTrue(client.isClosedByServer());
    assertEquals(0, engine.waiting());
  }

  @ParameterizedTest
  @CsvSource({
    "400,hello",
    "400,POST",
    "400,POST / HTTX/1.1",
    "400,POST / HTTP/x.y",
    "505,POST / HTTP/2.0",
    "505,POST / HTTP/3.7",
  })
  void rejectsMalformedRequestLine(int status, String line) throws Exception {
    start();
    assertRejected(status, post("Wait", "{}").replaceFirst("POST / HTTP/1.1", line));
  }

  @Test
  void rejectsMalformedHeader() throws Exception {
    start();
    assertRejected(400, post("Wait", "{}", "no colon"));
    assertRejected(400, post("Wait", "{}", "na me: x"));
    assertRejected(400, post("Wait", "{}", "a: b\0c"));
    assertRejected(400, post("Wait", "{}", "a: b\r"));
    assertRejected(400, post("Wait", "{}", "a: b\r\n folded"));
    assertRejected(400, "\0" + post("Wait", "{}"));
  }

  @ParameterizedTest
  @CsvSource({"-1", "x", "1 2", "99999999999999999999"})
  void rejectsMalformedContentLength(String length) throws Exception {
    start();
    assertRejected(
        400, post("Wait", "{}").replace("Content-Length: 2", "Content-Length: " + length));
  }

  @Test
  void rejectsConflictingLengths() throws Exception {
    start();
    assertRejected(400, post("Wait", "{}", "Content-Length: 3"));
    assertRejected(400, post("Wait", "{}", "Transfer-Encoding: chunked"));
  }

  @Test
  void rejectsUnsupportedTransferEncoding() throws Exception {
    start();
    String request = post("Wait", "{}").replace("Content-Length: 2", "Transfer-Encoding: gzip");
    assertRejected(400, request);
  }

  @Test
  void rejectsMalformedChunk() throws Exception {
    start();
    String head = post("Wait", "").replace("Content-Length: 0", "Transfer-Encoding: chunked");
    assertRejected(400, head + "xyz\r\n{}\r\n0\r\n\r\n");
    assertRejected(400, head + "2\r\n{}zzzz\r\n0\r\n\r\n");
    assertRejected(400, head + "-2\r\n{}\r\n0\r\n\r\n");
  }

  @Test
  void rejectsOversizedHeaders() throws Exception {
    start();
    assertRejected(431, post("Wait", "{}", "X: " + "x".repeat(40_000)));
    assertRejected(431, post("Wait", "{}", "X: 0\r\n".repeat(101).trim()));
    assertRejected(414, post("Wait", "{}").replaceFirst("POST /", "POST /" + "x".repeat(10_000)));
  }

  @Test
  void rejectsUnsupportedExpectation() throws Exception {
    start();
    assertRejected(417, post("Wait", "{}", "Expect: a-miracle"));
  }

  @Test
  void rejectsOversizedContentLength() throws Exception {
    start("maxBodyBytes", 1024);
    RawClient client = connect();
    String request = post("Wait", "x".repeat(1025));
    RawResponse response = client.call(request.substring(0, request.length() - 1025));
    assertEquals(413, response.status());
    assertEquals("", response.text());
    assertEquals("close", response.header("connection"));
    assertEquals(0, engine.waiting());
    assertEquals(200, connect().call(post("Echo", "x".repeat(1024))).status());
  }

  @Test
  void rejectsOversizedChunkedBody() throws Exception {
    start("maxBodyBytes", 1024);
    String head = post("Wait", "").replace("Content-Length: 0", "Transfer-Encoding: chunked");
    assertRejected(413, head + "400\r\n" + "x".repeat(1024) + "\r\n1\r\nx\r\n");
    // The limit also applies while the body of a rejected request is being discarded.
    assertRejected(
        413, head.replace("localhost", "evil.test") + "800\r\n" + "x".repeat(2048) + "\r\n");
  }

  @Test
  void delivers413WhileClientIsSending() throws Exception {
    start();
    RawClient client = connect();
    String request = post("Wait", "x".repeat(17 * 1024 * 1024));
    assertEquals(413, client.call(request).status());
  }

  @Test
  void servesRequestsPipelinedBeforeMalformedOne() throws Exception {
    start();
    RawClient client = connect();
    client.send(post("Wait", "{}") + "rubbish\r\n\r\n" + post("Echo", "{}"));
    engine.next().respond("{\"a\":1}");
    assertEquals("{\"a\":1}", client.read().text());
    assertEquals(400, client.read().status());
    client.endOutput();
    assertTrue(client.isClosedByServer());
  }
}
