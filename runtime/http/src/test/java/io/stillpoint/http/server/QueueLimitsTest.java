package io.stillpoint.http.server;

import static io.stillpoint.http.server.RawClient.post;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.http.server.RawClient.RawResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each queue rejects work at its limit and recovers afterwards. */
@Tag("ci")
class QueueLimitsTest extends ServerTest {
  /** Netty's maximum read size. */
  private static final int ONE_BUFFER = 64 * 1024;

  private static void assertOverloaded(RawResponse response, String what) {
    assertEquals(503, response.status());
    assertTrue(response.text().contains("v20120810#ServiceUnavailable\""), response.text());
    assertTrue(response.text().contains(what), response.text());
  }

  @Test
  void rejectsRequestsOverLimitAndKeepsConnection() throws Exception {
    start("maxQueuedRequests", 2);
    RawClient first = connect();
    RawClient second = connect();
    first.send(post("Wait", "{}"));
    TestEngine.Pending one = engine.next();
    second.send(post("Wait", "{}"));
    TestEngine.Pending two = engine.next();
    RawClient third = connect();
    assertOverloaded(third.call(post("Wait", "{}")), "2 requests are waiting");
    one.respond("{}");
    assertEquals(200, first.read().status());
    await("free capacity", () -> server().queuedRequests() == 1);
    assertEquals(200, third.call(post("Echo", "{}")).status());
    two.respond("{}");
    assertEquals(200, second.read().status());
  }

  @Test
  void rejectsBytesOverLimitAndReleasesThem() throws Exception {
    start("maxQueuedBytes", 10_000);
    RawClient first = connect();
    first.send(post("Wait", "x".repeat(6000)));
    TestEngine.Pending one = engine.next();
    assertEquals(6000, server().queuedBytes());
    RawClient second = connect();
    assertOverloaded(second.call(post("Wait", "x".repeat(6000))), "10000 bytes");
    assertEquals(200, second.call(post("Echo", "x".repeat(3000))).status());
    one.respond("{}");
    assertEquals(200, first.read().status());
    await("the bytes to be given back", () -> server().queuedBytes() == 0);
    assertEquals(200, second.call(post("Echo", "x".repeat(6000))).status());
  }

  @Test
  void reservesBodyMemoryOnlyAsItArrives() throws Exception {
    start("maxQueuedBytes", 100_000);
    String request = post("Wait", "x".repeat(1_000_000));
    connect().send(request.substring(0, request.indexOf("\r\n\r\n") + 14));
    await("the header to be read", () -> server().queuedBytes() > 0);
    assertTrue(server().queuedBytes() < 10_000, () -> server().queuedBytes() + " bytes");
  }

  @Test
  void rejectsConnectionsWhileAllAreInUse() throws Exception {
    start("maxConnections", 1);
    RawClient busy = connect().send(post("Wait", "{}"));
    TestEngine.Pending pending = engine.next();
    RawClient second = connect();
    assertOverloaded(second.read(), "1 open connections");
    assertTrue(second.isClosedByServer());
    pending.respond("{}");
    assertEquals(200, busy.read().status());
  }

  @Test
  void appliesBackpressureToSlowReader() throws Exception {
    start();
    RawClient client = new RawClient(server().address(), 4096);
    int count = 60;
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < count; i++) {
      requests.append(post("Big", "1000000"));
    }
    client.send(requests.toString());
    // The socket buffers hold only a few 1 MB responses; then the server must stop reading.
    await("the first responses", () -> server().queuedBytes() > 0);
    assertEquals(200, connect().call(post("Echo", "{}")).status());
    assertTrue(
        server().queuedBytes() < 10_000_000, () -> server().queuedBytes() + " bytes are queued");
    for (int i = 0; i < count; i++) {
      assertEquals(200, client.read().status());
    }
    client.close();
  }

  /** Counts the deferred HTTP messages; each request decodes to two. */
  private int waiting() {
    return server().loops().stream()
        .mapToInt(loop ->
            CompletableFuture.supplyAsync(
                    () -> loop.connections().stream().mapToInt(Connection::deferredCount).sum(),
                    loop.eventLoop())
                .join())
        .sum();
  }

  @Test
  void decodesAtMostOneBufferAhead() throws Exception {
    start("maxPipelinedRequests", 1);
    RawClient client = connect();
    int count = 6000;
    StringBuilder requests = new StringBuilder(post("Wait", "{}"));
    for (int i = 0; i < count; i++) {
      requests.append(post("Echo", "{\"i\":" + i + "}"));
    }
    // Send from another thread, because the write blocks once the server stops reading.
    CompletableFuture<RawClient> sending =
        CompletableFuture.supplyAsync(() -> sent(client, requests.toString()));
    TestEngine.Pending first = engine.next();
    int max = 2 * (ONE_BUFFER / post("Echo", "{}").length() + 1);
    int waiting = waiting();
    assertTrue(waiting > 0 && waiting <= max, waiting + " parts wait; one buffer has " + max);
    first.respond("{}");
    assertEquals("{}", client.read().text());
    for (int i = 0; i < count; i++) {
      assertEquals("{\"i\":" + i + "}", client.read().text());
    }
    sending.join();
  }

  private static RawClient sent(RawClient client, String requests) {
    try {
      return client.send(requests);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void releasesEngineMemoryWithoutCountingItTwice() throws Exception {
    start("maxQueuedBytes", 10_000);
    RawClient client = new RawClient(server().address(), 4096);
    client.send(post("Held", "16000000"));
    await("the response to begin", () -> engine.held() > 0);
    assertEquals(200, connect().call(post("Echo", "{}")).status());
    assertEquals(16_000_000, engine.held());
    assertEquals(200, client.read().status());
    await("the response to be released", () -> engine.held() == 0);
    assertEquals(200, client.call(post("HeldTwice", "1000")).status());
    await("both responses to be released", () -> engine.held() == 0);
    client.send(post("Wait", "1000"));
    TestEngine.Pending late = engine.next();
    // Reset the connection: the server cannot distinguish a plain close from a half-close.
    client.socket().setSoLinger(true, 0);
    client.close();
    await("the connection to end", () -> server().connections() == 1);
    late.reply().accept(engine.held(late.request()));
    await("the late response to be released", () -> engine.held() == 0);
  }

  @Test
  void servesManyConcurrentConnections() throws Exception {
    start();
    List<RawClient> many = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      many.add(connect().send(post("Echo", "{\"i\":" + i + "}")));
    }
    for (int i = 0; i < many.size(); i++) {
      assertEquals("{\"i\":" + i + "}", many.get(i).read().text());
    }
  }
}
