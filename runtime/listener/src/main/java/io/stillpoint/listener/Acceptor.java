package io.stillpoint.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.stillpoint.listener.ConnectionLimiter.Decision;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the connections that a listening channel accepts, and enforces the connection limit.
 * Confined to that channel's event loop.
 */
// Netty reports a failed write, close or registration by closing the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acceptor extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);

  private static final int RETRY_MILLIS = 1000;

  /** Maximum over-limit connections that may hold a file descriptor while their error is sent. */
  private static final int MAX_REJECTED = 16;

  private final ConnectionLimiter limiter;
  private final HandshakeQueue handshakes;
  private final Admission admission;

  /** Accepted connections that await a decision. Confined to the listener's event loop. */
  private final Queue<SocketChannel> waiting = new ArrayDeque<>();

  /** Rejected connections that are still open. */
  private final AtomicInteger rejected = new AtomicInteger();

  Acceptor(ConnectionLimiter limiter, HandshakeQueue handshakes, Admission admission) {
    this.handshakes = handshakes;
    this.limiter = limiter;
    this.admission = admission;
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
      boolean keepsUp = rejected.get() < MAX_REJECTED && !handshakes.isFull();
      Decision decision = keepsUp ? limiter.makeRoom(admission.limit()) : Decision.WAIT;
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
      if (decision == Decision.ADMIT) {
        admission.admit(channel);
      } else {
        rejected.incrementAndGet();
        channel.closeFuture().addListener(future -> rejected.decrementAndGet());
        admission.reject(channel);
      }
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
}
