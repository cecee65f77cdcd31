package io.stillpoint.http.server;

import static io.stillpoint.http.server.RawClient.post;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.http.server.RawClient.RawResponse;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the timeouts that disconnect slow clients. */
@Tag("ci")
class SlowClientTest extends ServerTest {
  /**
   * Sends a byte every 20 ms until the server responds or disconnects. Returns false after 10 s.
   */
  private boolean trickleUntilRejected(RawClient client, char drop) throws InterruptedException {
    CountDownLatch never = new CountDownLatch(1);
    for (int i = 0; i < 500; i++) {
      try {
        client.send(String.valueOf(drop));
        if (client.socket().getInputStream().available() > 0) {
          return true;
        }
      } catch (IOException e) {
        return true;
      }
      assertTrue(!never.await(20, TimeUnit.MILLISECONDS));
    }
    return false;
  }

  @Test
  void timesOutSlowHeaders() throws Exception {
    start("headerTimeoutMillis", 200);
    RawClient client = connect();
    client.send("POST / HTTP/1.1\r\nX: ");
    assertTrue(trickleUntilRejected(client, 'x'));
    RawResponse response = client.read();
    assertEquals(408, response.status());
    assertEquals("close", response.header("connection"));
  }

  @Test
  void timesOutSlowHeadersOfLaterRequest() throws Exception {
    start("headerTimeoutMillis", 200);
    RawClient client = connect();
    assertEquals(200, client.call(post("Echo", "{}")).status());
    client.send("POST / HTTP/1.1\r\nX: ");
    assertTrue(trickleUntilRejected(client, 'x'));
    assertEquals(408, client.read().status());
  }

  @Test
  void timesOutSlowBody() throws Exception {
    start("bodyTimeoutMillis", 200);
    RawClient client = connect();
    String request = post("Wait", "x".repeat(5000));
    client.send(request.substring(0, request.length() - 5000));
    assertTrue(trickleUntilRejected(client, 'x'));
    assertEquals(408, client.read().status());
    assertEquals(0, engine.waiting());
  }

  @Test
  void waitsForBodyThatKeepsArriving() throws Exception {
    start("bodyTimeoutMillis", 500, "headerTimeoutMillis", 500);
    String request = post("Echo", "x".repeat(400_000));
    RawClient client = connect();
    for (int sent = 0; sent < request.length(); sent += 8_000) {
      client.send(request.substring(sent, Math.min(sent + 8_000, request.length())));
      Wait.pause(Duration.ofMillis(15));
    }
    assertEquals(200, client.read().status());
  }

  @Test
  void closesIdleConnectionSoonIfNeverAuthenticated() throws Exception {
    start("headerTimeoutMillis", 200);
    RawClient client = connect();
    assertEquals(400, client.call(post("Unsigned", "{}")).status());
    assertTrue(client.isClosedByServer());
  }

  @Test
  void closesSilentConnection() throws Exception {
    start("headerTimeoutMillis", 200);
    assertTrue(connect().isClosedByServer());
  }

  @Test
  void closesOnlyIdleConnections() throws Exception {
    start("idleTimeoutMillis", 300);
    RawClient busy = connect();
    busy.send(post("Wait", "{}"));
    TestEngine.Pending pending = engine.next();
    RawClient idle = connect();
    assertEquals(200, idle.call(post("Echo", "{}")).status());
    long began = System.nanoTime();
    assertTrue(idle.isClosedByServer());
    assertTrue(System.nanoTime() - began > TimeUnit.MILLISECONDS.toNanos(200), "closed too early");
    pending.respond("{}");
    assertEquals(200, busy.read().status());
  }

  @Test
  void disconnectsClientAfterWriteTimeout() throws Exception {
    start("writeTimeoutMillis", 300);
    RawClient client = new RawClient(server().address(), 4096);
    client.send(post("Big", "16000000"));
    await("the response to begin", () -> server().queuedBytes() > 0);
    await("the connection to be cut off", () -> server().connections() == 0);
    assertEquals(0, server().queuedBytes());
    try {
      client.socket().getInputStream().readAllBytes();
    } catch (SocketException e) {
      assertTrue(e.getMessage().contains("reset"), e.getMessage());
    }
    client.close();
  }

  @Test
  void disconnectsStalledClientUnderMemoryPressure() throws Exception {
    // The write timeout exceeds the test's 10 s wait, so only the stall timeout can pass this test.
    start("maxQueuedBytes", 20_000_000, "writeTimeoutMillis", 20_000);
    RawClient client = new RawClient(server().address(), 4096);
    client.send(post("Held", "16000000"));
    await("the response to begin", () -> engine.held() > 0);
    await("the connection to be cut off", () -> server().connections() == 0);
    await("the response to be released", () -> engine.held() == 0);
    client.close();
  }

  @Test
  void appliesNewTimeoutsToOpenConnections() throws Exception {
    start();
    RawClient client = connect();
    assertEquals(200, client.call(post("Echo", "{}")).status());
    server().apply(settings("idleTimeoutMillis", 100));
    assertTrue(client.isClosedByServer());
  }
}
