package io.stillpoint.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.ssl.SslHandler;
import io.stillpoint.engine.request.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Queues a connection's exchanges and writes their responses in request order, as HTTP pipelining
 * requires. Confined to the connection's event loop.
 */
// Netty reports a failed write or close by closing the channel; Connection handles that.
@SuppressWarnings("FutureReturnValueIgnored")
final class PipelinedResponseQueue {
  private static final byte[] CONTINUE =
      "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final ChannelHandlerContext ctx;
  private final EventLoopContext loop;
  private final QueueBudget budget;
  private final ConnectionTimeouts timeouts;
  private final ArrayDeque<Exchange> pending = new ArrayDeque<>(4);

  /** Responses passed to the channel whose writes have not completed. */
  private int writesInFlight;

  private boolean unflushed;
  private boolean flushScheduled;

  /** Whether the connection closes when the in-flight writes complete. */
  private boolean closing;

  private boolean lingering;

  PipelinedResponseQueue(
      ChannelHandlerContext ctx,
      EventLoopContext loop,
      QueueBudget budget,
      ConnectionTimeouts timeouts) {
    this.ctx = ctx;
    this.loop = loop;
    this.budget = budget;
    this.timeouts = timeouts;
  }

  void add(Exchange exchange) {
    pending.add(exchange);
  }

  /** Returns the number of exchanges whose responses have not been passed to the channel. */
  int size() {
    return pending.size();
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns whether there are no pending exchanges and no in-flight writes. */
  boolean isIdle() {
    return pending.isEmpty() && writesInFlight == 0;
  }

  /** Returns whether the client has yet to read a response. */
  boolean isWriting() {
    return writesInFlight > 0;
  }

  /** Returns whether the engine has yet to check the newest request's signature. */
  boolean awaitsAuthentication() {
    Exchange newest = pending.peekLast();
    return newest != null && !newest.authenticated && !newest.ready;
  }

  boolean isLingering() {
    return lingering;
  }

  /** Returns the oldest exchange if it is still waiting for the engine, or null otherwise. */
  @Nullable Exchange oldestAwaitingEngine() {
    Exchange head = pending.peek();
    return head == null || head.get() != null ? null : head;
  }

  /**
   * Writes the ready responses at the head of the queue, without flushing.
   *
   * @param last whether to close the connection after the last queued exchange
   */
  void send(boolean last) {
    Exchange exchange = pending.peek();
    while (exchange != null && exchange.ready) {
      pending.poll();
      boolean close = !exchange.keepAlive || (last && pending.isEmpty());
      Response response = exchange.response();
      if (response.coding() != null) {
        exchange.extraHeaders += "Content-Encoding: " + response.coding() + "\r\n";
      }
      // A browser inflates the body before a script sees it. The SDK would find the checksum wrong,
      // and repeat a request that was applied. The compressed formats have checksums of their own.
      boolean checksum = response.coding() == null || !exchange.fromBrowser;
      ByteBuf encoded =
          loop.encoder.encode(
              ctx.alloc(),
              response.status(),
              exchange.type,
              response.body().array(),
              exchange.id(),
              exchange.extraHeaders,
              checksum,
              close);
      if (writesInFlight++ == 0) {
        timeouts.startSending();
      }
      unflushed = true;
      closing |= close;
      ctx.write(encoded).addListener(exchange);
      exchange = pending.peek();
    }
  }

  void sendContinue() {
    ctx.writeAndFlush(ctx.alloc().directBuffer(CONTINUE.length).writeBytes(CONTINUE));
    unflushed = false;
  }

  void flush() {
    flushScheduled = false;
    if (unflushed) {
      unflushed = false;
      ctx.flush();
    }
  }

  /**
   * Flushes immediately if the queue is empty. Otherwise flushes after the event loop's queued
   * tasks, which may deliver more responses.
   */
  void flushSoon() {
    if (pending.isEmpty()) {
      flush();
    } else if (unflushed && !flushScheduled) {
      flushScheduled = true;
      ctx.executor().execute(this::flush);
    }
  }

  /** Releases an exchange whose write has completed or failed. */
  void onSent(Exchange exchange) {
    release(exchange);
    writesInFlight--;
    timeouts.onSent(writesInFlight > 0);
    if (closing && isIdle() && ctx.channel().isActive()) {
      closeChannel(exchange.linger);
    }
  }

  /** Closes the connection after the in-flight writes, if no exchange is pending. */
  void closeAfterLast() {
    if (pending.isEmpty()) {
      closing = true;
    }
  }

  private void closeChannel(boolean linger) {
    if (!linger || !(ctx.channel() instanceof SocketChannel socket)) {
      ctx.close();
      return;
    }
    lingering = true;
    timeouts.startLingering();
    // Discard further input without decoding it.
    ctx.pipeline().remove(HttpRequestDecoder.class);
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    if (tls == null) {
      socket.shutdownOutput();
    } else {
      tls.closeOutbound().addListener(sent -> socket.shutdownOutput());
    }
    socket.config().setAutoRead(true);
  }

  /** Replaces a request's reservations with those of its response. */
  void onReady(Exchange exchange) {
    exchange.ready = true;
    Response response = exchange.response();
    if (exchange.released) {
      // The connection has closed.
      response.release();
      return;
    }
    releaseRequest(exchange);
    long reserved = response.onRelease() == null ? response.body().length() : 0;
    budget.addBytes(reserved - exchange.reservedBytes);
    exchange.reservedBytes = reserved;
    budget.addUnread(response.body().length());
  }

  private void releaseRequest(Exchange exchange) {
    if (exchange.counted) {
      exchange.counted = false;
      budget.releaseRequest();
    }
  }

  /** Releases an exchange's reservations. Repeated calls have no effect. */
  void release(Exchange exchange) {
    releaseRequest(exchange);
    if (!exchange.released) {
      exchange.released = true;
      budget.addBytes(-exchange.reservedBytes);
      if (exchange.ready) {
        budget.addUnread(-exchange.response().body().length());
        exchange.response().release();
      }
    }
  }

  /** Returns how many bytes are waiting for the socket. TLS splits a response into many buffers. */
  long unsentBytes() {
    ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
  }

  /** Releases all pending exchanges after the connection has closed. */
  void abandon() {
    pending.forEach(this::release);
    pending.clear();
  }
}
