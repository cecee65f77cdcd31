package io.stillpoint.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.stillpoint.http.protocol.DirectResponse;
import io.stillpoint.http.protocol.MediaType;
import io.stillpoint.support.net.ConnectionLimiter;
import io.stillpoint.support.net.ConnectionLimiter.Decision;
import io.stillpoint.support.tls.ReloadingTls;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assigns accepted connections to event loops round-robin and enforces the connection limit. */
// Netty reports a failed write, close or registration by closing the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acceptor extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

  private static final int RETRY_MILLIS = 1000;

  /** Maximum over-limit connections that may hold a file descriptor while their 503 is sent. */
  private static final int MAX_REJECTED = 16;

  private final HttpServer server;
  private final List<EventLoopContext> loops;
  private int next;

  /** Accepted connections that await a decision. Confined to the listener's event loop. */
  private final Queue<SocketChannel> waiting = new ArrayDeque<>();

  /** Rejected connections that are still open. */
  private final AtomicInteger rejected = new AtomicInteger();

  Acceptor(HttpServer server, List<EventLoopContext> loops) {
    this.server = server;
    this.loops = loops;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    SocketChannel channel = (SocketChannel) accepted;
    // Set options before counting the connection: this throws if the client has disconnected.
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    waiting.add(channel);
    if (waiting.size() == 1) {
      admitWaiting(context);
    }
  }

  /** Admits or rejects the waiting connections, and pauses accepting while one has to wait. */
  private void admitWaiting(ChannelHandlerContext context) {
    while (!waiting.isEmpty()) {
      int limit = server.maxConnections();
      Decision decision =
          rejected.get() < MAX_REJECTED ? server.limiter().makeRoom(limit) : Decision.WAIT;
      context.channel().config().setAutoRead(decision != Decision.WAIT);
      if (decision == Decision.WAIT) {
        context
            .executor()
            .schedule(
                () -> admitWaiting(context),
                ConnectionLimiter.RETRY_DELAY.toNanos(),
                TimeUnit.NANOSECONDS);
        return;
      }
      SocketChannel channel = waiting.remove();
      EventLoopContext loop = loops.get(next);
      next = (next + 1) % loops.size();
      if (decision == Decision.ADMIT) {
        channel.pipeline().addLast(new HttpInitializer(new Connection(server, loop)));
      } else {
        server.connectionRejected();
        rejected.incrementAndGet();
        channel.closeFuture().addListener(future -> rejected.decrementAndGet());
        channel.pipeline().addLast(new RejectingInitializer(loop, limit));
      }
      loop.eventLoop().register(channel);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.forEach(channel -> channel.unsafe().closeForcibly());
    waiting.clear();
  }

  /** Pauses accepting after a failure, usually a lack of file descriptors, to avoid a busy loop. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.error("Cannot accept a connection; retrying in {} ms.", RETRY_MILLIS, cause);
    if (context.channel().config().isAutoRead()) {
      context.channel().config().setAutoRead(false);
      context
          .executor()
          .schedule(
              () -> context.channel().config().setAutoRead(true),
              RETRY_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  /** Installs the HTTP pipeline of an admitted connection. */
  private final class HttpInitializer extends ChannelInitializer<SocketChannel> {
    private final Connection connection;

    HttpInitializer(Connection connection) {
      this.connection = connection;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
      ReloadingTls tls = server.tls();
      if (tls != null) {
        SSLEngine engine = tls.context().createSSLEngine();
        engine.setUseClientMode(false);
        channel.pipeline().addLast(new SslHandler(engine));
      }
      channel.pipeline().addLast(new RequestDecoder(), connection);
      if (server.isStopping()) {
        channel.close();
      }
    }
  }

  /** Sends a 503 on a connection that exceeds the limit, then closes it. */
  private final class RejectingInitializer extends ChannelInitializer<SocketChannel> {
    private final EventLoopContext loop;
    private final int limit;

    RejectingInitializer(EventLoopContext loop, int limit) {
      this.loop = loop;
      this.limit = limit;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
      if (server.tls() != null) {
        // A handshake just to send the 503 would add to the overload.
        channel.close();
        return;
      }
      DirectResponse error =
          DirectResponse.unavailable(
              MediaType.JSON_1_0,
              "The server has "
                  + limit
                  + " open connections, which is its limit. Try again later.");
      ByteBuf encoded =
          loop.encoder.encode(
              channel.alloc(),
              error.response().status(),
              error.type(),
              error.response().body().array(),
              loop.ids.next(),
              "",
              /* checksum= */ true,
              /* close= */ true);
      channel.writeAndFlush(encoded).addListener(ChannelFutureListener.CLOSE);
    }
  }
}
