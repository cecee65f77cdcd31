package io.stillpoint.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.stillpoint.listener.TlsHandler.Steps;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIMatcher;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test's thread is the event loop. One handshake hangs, and occupies the queue's thread. */
@Tag("NET-4")
@Tag("ci")
class HandshakesTest {
  private final HandshakeQueue queue = new HandshakeQueue(1, Executors.defaultThreadFactory());
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> released =
      new CompletableFuture<Void>().orTimeout(1, TimeUnit.MINUTES);
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private ByteBuffer hello;
  private EmbeddedChannel running;

  @BeforeEach
  void startHangingHandshake() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName("localhost")));
    client.setSSLParameters(parameters);
    hello = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), hello);
    hello.flip();
    running = sendHello();
    started.get(1, TimeUnit.MINUTES);
  }

  @AfterEach
  void stop() {
    channels.forEach(EmbeddedChannel::close);
    queue.stop();
    released.complete(null);
  }

  @Test
  void closesConnectionWithoutWaitingForItsHandshake() {
    running.close();

    assertFalse(running.isOpen());
    assertFalse(released.isDone());
  }

  @Test
  void closesConnectionThatKeepsSendingWhileItWaits() throws Exception {
    EmbeddedChannel waiting = sendHello();

    waiting.writeInbound(Unpooled.wrappedBuffer(new byte[1 << 16]));

    assertFalse(waiting.isOpen());
  }

  @Test
  void dropsWorkOfClosedConnection() throws Exception {
    EmbeddedChannel waiting = fillQueue();

    waiting.close();

    assertFalse(queue.isFull());
  }

  @Test
  void acceptsOnlyWhileQueueHasRoom() throws Exception {
    EmbeddedChannel waiting = fillQueue();
    CountingAdmission admission = new CountingAdmission();
    EmbeddedChannel listener =
        new EmbeddedChannel(new Acceptor(new ConnectionLimiter(), queue, admission));

    listener.writeInbound(new NioSocketChannel());
    assertEquals(0, admission.admitted);

    waiting.close();
    listener.advanceTimeBy(1, TimeUnit.SECONDS);
    listener.runPendingTasks();
    assertEquals(1, admission.admitted);
  }

  @Test
  void continuesOlderHandshakeFirst() throws Exception {
    CompletableFuture<String> first = new CompletableFuture<>();
    Steps older = new Steps(queue, new Client(() -> {}));
    older.execute(() -> {});
    new Steps(queue, new Client(() -> {})).execute(() -> first.complete("newer"));
    older.execute(() -> first.complete("older"));
    channels.remove(0).close();

    released.complete(null);

    assertEquals("older", first.get(1, TimeUnit.MINUTES));
  }

  @Test
  void protectsClientFromEvictionOnlyWhileItsStepWaits() throws Exception {
    Client client = new Client(() -> {});
    client.renewGrace();
    new Steps(queue, client).execute(() -> {});
    assertTrue(client.graceStart - client.progress() > 0);

    channels.remove(0).close();
    released.complete(null);
    CompletableFuture.runAsync(() -> {}, new Steps(queue, new Client(() -> {})))
        .get(1, TimeUnit.MINUTES);
    assertEquals(client.progress(), client.graceStart);
  }

  /** Returns one of the waiting connections. */
  private EmbeddedChannel fillQueue() throws Exception {
    for (int i = 0; i < HandshakeQueue.STEPS_PER_THREAD; i++) {
      sendHello();
    }
    assertTrue(queue.isFull());
    return channels.get(1);
  }

  private EmbeddedChannel sendHello() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setSNIMatchers(List.of(new HangingMatcher()));
    engine.setSSLParameters(parameters);
    TlsHandler handler = new TlsHandler(engine, queue, new Client(() -> {}));
    handler.setHandshakeTimeoutMillis(0);
    EmbeddedChannel channel = new EmbeddedChannel(handler);
    channels.add(channel);
    channel.writeInbound(Unpooled.copiedBuffer(hello));
    return channel;
  }

  private final class HangingMatcher extends SNIMatcher {
    HangingMatcher() {
      super(StandardConstants.SNI_HOST_NAME);
    }

    @Override
    public boolean matches(SNIServerName name) {
      started.complete(null);
      released.join();
      return true;
    }
  }

  private static final class CountingAdmission implements Admission {
    int admitted;

    @Override
    public int limit() {
      return 1;
    }

    @Override
    public void admit(SocketChannel channel) {
      admitted++;
      channel.unsafe().closeForcibly();
    }

    @Override
    public void reject(SocketChannel channel) {
      throw new AssertionError("rejected");
    }
  }
}
