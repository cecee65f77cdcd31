package io.stillpoint.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.stillpoint.listener.HandshakeQueue.Step;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts one connection, and has the {@link HandshakeQueue} compute its handshake. Confined to
 * the connection's event loop.
 *
 * <p>A running step holds the lock of the {@link SSLEngine}. A connection that ends during its
 * handshake therefore does not close the engine, or the event loop would wait for the step after
 * all.
 */
// Netty closes the channel even if it reports a failure.
@SuppressWarnings("FutureReturnValueIgnored")
final class TlsHandler extends SslHandler {
  /**
   * Limits the input that Netty buffers while a step waits or runs. An ordinary client awaits the
   * step's answer, so room for two TLS records is enough.
   */
  private static final int MAX_UNDECODED_BYTES = 40 * 1024;

  private final Steps steps;

  TlsHandler(SSLEngine engine, HandshakeQueue queue, Client client) {
    this(engine, new Steps(queue, client));
  }

  private TlsHandler(SSLEngine engine, Steps steps) {
    super(engine, steps);
    this.steps = steps;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
    super.channelRead(context, message);
    if (actualReadableBytes() > MAX_UNDECODED_BYTES) {
      context.close();
    }
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
    if (handshakeFuture().isSuccess()) {
      super.close(context, promise);
    } else {
      context.close(promise);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    steps.cancel();
    if (handshakeFuture().isSuccess()) {
      super.channelInactive(context);
    } else {
      context.fireChannelInactive();
    }
  }

  /** Ignores the failure of a step that has outlived its connection. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
    if (context.channel().isOpen()) {
      super.exceptionCaught(context, cause);
    }
  }

  /** Queues one connection's steps, which Netty submits one at a time on the event loop. */
  static final class Steps implements Executor {
    private final HandshakeQueue queue;
    private final Client client;
    private @Nullable Step latest;

    Steps(HandshakeQueue queue, Client client) {
      this.queue = queue;
      this.client = client;
    }

    @Override
    public void execute(Runnable work) {
      client.suspendGrace();
      latest =
          new Step(
              latest == null ? System.nanoTime() : latest.handshakeStart(),
              () -> {
                work.run();
                client.renewGrace();
              });
      queue.add(latest);
    }

    void cancel() {
      if (latest != null) {
        queue.remove(latest);
      }
    }
  }
}
