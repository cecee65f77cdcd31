package io.stillpoint.http.server;

import static io.stillpoint.http.server.RawClient.post;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.request.Envelope;
import io.stillpoint.http.server.RawClient.RawResponse;
import java.net.URI;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests graceful shutdown: in-flight requests finish, new ones are ignored, and no thread leaks.
 */
class StopTest extends ServerTest {
  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(n -> n.startsWith(HttpServer.THREAD_NAME) || n.contains("globalEventExecutor"))
        .toList();
  }

  @Test
  void finishesInFlightRequestsAndCloses() throws Exception {
    URI address = start().address();
    RawClient busy = connect();
    busy.send(post("Wait", "{}") + post("Wait", "{}"));
    TestEngine.Pending one = engine.next();
    TestEngine.Pending two = engine.next();
    RawClient idle = connect();
    assertEquals(200, idle.call(post("Echo", "{}")).status());
    Thread stop = new Thread(server()::close);
    stop.start();
    assertTrue(idle.isClosedByServer());
    await("the listener to close", () -> !accepts(address));
    assertTrue(stop.isAlive());
    // A request sent during shutdown is not dispatched.
    busy.send(post("Wait", "{}"));
    one.respond("{\"n\":1}");
    assertEquals("keep-alive", busy.read().header("connection"));
    two.respond("{\"n\":2}");
    RawResponse last = busy.read();
    assertEquals("{\"n\":2}", last.text());
    assertEquals("close", last.header("connection"));
    assertTrue(busy.isClosedByServer());
    stop.join(10_000);
    assertFalse(stop.isAlive());
    assertEquals(0, engine.waiting());
    assertEquals(List.of(), threads());
  }

  @Test
  void abortsRequestsAfterStopTimeout() throws Exception {
    start("stopTimeoutMillis", 200);
    RawClient busy = connect();
    busy.send(post("Wait", "{}"));
    TestEngine.Pending pending = engine.next();
    RawClient slow = connect();
    slow.send("POST / HTTP/1.1\r\nHost: loc");
    long began = System.nanoTime();
    server().close();
    assertTrue(System.nanoTime() - began < TimeUnit.SECONDS.toNanos(5), "took too long");
    assertTrue(busy.isClosedByServer());
    assertTrue(slow.isClosedByServer());
    assertEquals(List.of(), threads());
    // A late response must be harmless.
    pending.respond("{}");
  }

  /** The engine returns its tickets in such a task, so a lost one would shrink its limit. */
  @Test
  void runsEnginesTaskOnEventLoopOrAfterStopOnCaller() throws Exception {
    start("stopTimeoutMillis", 200);
    connect().send(post("Wait", "{}"));
    Envelope envelope = engine.next().request().envelope();
    BlockingQueue<Thread> runners = new LinkedBlockingQueue<>();
    envelope.runOnResponseThread(() -> runners.add(Thread.currentThread()));
    assertTrue(runners.take().getName().startsWith(HttpServer.THREAD_NAME));

    server().close();
    envelope.runOnResponseThread(() -> runners.add(Thread.currentThread()));
    assertEquals(Thread.currentThread(), runners.poll());
  }

  @Test
  void finishesPartiallyReceivedRequest() throws Exception {
    start();
    RawClient client = connect();
    String request = post("Echo", "{\"a\":1}");
    client.send(request.substring(0, request.length() - 2));
    await("the header to be read", () -> server().queuedBytes() > 0);
    Thread stop = new Thread(server()::close);
    stop.start();
    URI address = server().address();
    await("the listener to close", () -> !accepts(address));
    client.send(request.substring(request.length() - 2));
    RawResponse response = client.read();
    assertEquals("{\"a\":1}", response.text());
    assertEquals("close", response.header("connection"));
    stop.join(10_000);
    assertFalse(stop.isAlive());
  }

  @ParameterizedTest
  @EnumSource(names = {"STARTING", "DRAINING"})
  @Tag("HA-5")
  void servesWithoutBeingReady(Phase current) throws Exception {
    start();
    phase = current;
    assertEquals(503, connect().call("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n").status());
    assertEquals(200, connect().call(post("Echo", "{}")).status());
  }

  @Test
  @Tag("HA-5")
  void drainEndsPooledConnectionWithItsNextResponse() throws Exception {
    start();
    RawClient pooled = connect();
    assertEquals("keep-alive", pooled.call(post("Echo", "{}")).header("connection"));
    phase = Phase.DRAINING;
    assertEquals("close", pooled.call(post("Echo", "{}")).header("connection"));
    assertEquals(-1, pooled.socket().getInputStream().read());
  }

  @Test
  @Tag("HA-5")
  void drainAnswersEveryDispatchedRequestAndDispatchesNoLaterOne() throws Exception {
    start();
    RawClient client = connect().send(post("Wait", "{}") + post("Wait", "{}"));
    List<TestEngine.Pending> dispatched = List.of(engine.next(), engine.next());
    phase = Phase.DRAINING;
    dispatched.get(0).respond("{}");
    assertEquals("keep-alive", client.read().header("connection"));
    client.send(post("Wait", "{}"));
    dispatched.get(1).respond("{}");
    assertEquals("close", client.read().header("connection"));
    assertEquals(-1, client.socket().getInputStream().read());
    assertEquals(0, engine.waiting());
  }

  @Test
  @Tag("HA-5")
  void closesIdleConnectionWithoutResetAfterDrain() throws Exception {
    start();
    RawClient idle = connect();
    idle.call(post("Echo", "{}"));
    phase = Phase.DRAINING;
    server().close();
    assertEquals(-1, idle.socket().getInputStream().read());
  }

  private static boolean accepts(URI address) {
    try (RawClient probe = new RawClient(address)) {
      return probe.socket().isConnected();
    } catch (java.io.IOException e) {
      return false;
    }
  }

  @Test
  void reportsPortInUseWithoutLeakingThreads() throws Exception {
    start();
    int port = server().address().getPort();
    BindException error =
        assertThrows(
            BindException.class,
            () -> new HttpServer(settings("port", port), () -> engine, () -> phase));
    assertEquals(
        "Port " + port + " on 127.0.0.1 is in use. Choose another with --port.",
        error.getMessage());
    server().close();
    assertEquals(List.of(), threads());
  }
}
