package io.stillpoint.http.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.http.config.Limits;
import io.stillpoint.http.config.Mode;
import io.stillpoint.http.protocol.DirectResponse;
import io.stillpoint.listener.Client;
import io.stillpoint.server.net.Evictions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one client connection. Dispatches each complete request to the engine and sends the
 * responses in request order, even if the engine completes them out of order.
 *
 * <p>Confined to the connection's event loop.
 */
// Netty reports a failed write or close by closing the channel; see channelInactive.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** The connection ends when this many responses to unauthenticated requests are unsent. */
  private static final int MAX_UNAUTHENTICATED = 16;

  /** Memory pressure begins when unread responses exceed maxQueuedBytes divided by this number. */
  private static final int MEMORY_PRESSURE_DIVISOR = 8;

  private final HttpServer server;
  private final EventLoopContext loop;
  private final ConnectionTimeouts timeouts = new ConnectionTimeouts(System.nanoTime());
  private final Client client;
  private ChannelHandlerContext ctx;
  private PipelinedResponseQueue responses;

  /** The client's IP address. */
  private String peer;

  private boolean secure;

  /** Decoded HTTP messages that arrived after the pipelining limit was reached. */
  private final ArrayDeque<Object> deferred = new ArrayDeque<>();

  /** The request being received, or null between requests. */
  private @Nullable InboundRequest inbound;

  /** The number of requests that await their response. */
  private int unanswered;

  /** The number of unsent responses to unauthenticated requests. */
  private int unauthenticated;

  /** Whether further input is discarded. */
  private boolean inputDone;

  /** True inside {@link #process}, which sends ready responses itself before it returns. */
  private boolean processing;

  Connection(HttpServer server, EventLoopContext loop) {
    this.server = server;
    this.loop = loop;
    client = new Client(() -> loop.eventLoop().execute(this::yieldToNewClient));
    server.limiter().add(client);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    ctx = context;
    peer =
        context.channel().remoteAddress() instanceof InetSocketAddress remote
            ? remote.getAddress().getHostAddress()
            : "";
    responses = new PipelinedResponseQueue(context, loop, server.budget(), timeouts);
    loop.add(this);
    client.renewGrace();
  }

  /** Returns the number of decoded messages that await processing. */
  int deferredCount() {
    return deferred.size();
  }

  Client client() {
    return client;
  }

  boolean inEventLoop() {
    return ctx.executor().inEventLoop();
  }

  /** Runs a task on the event loop. May be called from any thread. */
  void execute(Runnable task) {
    ctx.executor().execute(task);
  }

  // ---- input

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    timeouts.onMessage();
    if (discardsInput()) {
      ReferenceCountUtil.release(message);
    } else if (inbound == null && (!deferred.isEmpty() || isFull())) {
      deferred.add(message);
      // Stop reading now: Netty reads up to 16 buffers before it calls channelReadComplete.
      ctx.channel().config().setAutoRead(false);
    } else {
      process(message);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    timeouts.onReadComplete(inbound == null && !inputDone);
    responses.flush();
    updateReading();
  }

  /** Returns whether the next request must wait for the engine, or for the client to read. */
  private boolean isFull() {
    return responses.size() >= server.settings().limits().maxPipelinedRequests()
        || responses.awaitsAuthentication()
        || !ctx.channel().isWritable();
  }

  private boolean discardsInput() {
    return inputDone || (inbound == null && server.isStopping());
  }

  private void updateReading() {
    // Always finish reading a request that has started.
    boolean read = inputDone || inbound != null || (deferred.isEmpty() && !isFull());
    if (ctx.channel().config().isAutoRead() != read) {
      ctx.channel().config().setAutoRead(read);
    }
  }

  private void process(Object message) {
    processing = true;
    try {
      if (message instanceof HttpRequest request) {
        timeouts.onHeaders();
        client.onRequest();
        inbound = newRequest();
        inbound.onHeaders(request);
      }
      if (message instanceof HttpContent content && inbound != null && !inbound.isComplete()) {
        inbound.onContent(content);
      }
      if (inbound != null && inbound.isComplete()) {
        completeRequest(inbound);
      }
    } finally {
      processing = false;
      ReferenceCountUtil.release(message);
    }
    sendReady();
  }

  /** Records that this connection uses TLS, which the settings may turn on or off later. */
  void markSecure() {
    secure = true;
  }

  private InboundRequest newRequest() {
    return new InboundRequest(
        new Exchange(this, loop.ids.next()), server, client, new Caller.Peer(peer, secure));
  }

  /** Queues the completed request, then responds directly or dispatches it to the engine. */
  private void completeRequest(InboundRequest request) {
    inbound = null;
    Exchange exchange = request.finish();
    exchange.receivedNanos = System.nanoTime();
    responses.add(exchange);
    unanswered++;
    client.setBusy(true);
    inputDone |= !exchange.keepAlive;
    DirectResponse direct = request.directResponse();
    if (direct != null) {
      exchange.type = direct.type();
      exchange.accept(direct.response());
    } else {
      dispatch(exchange, request);
    }
  }

  private void dispatch(Exchange exchange, InboundRequest request) {
    RequestHandler handler = server.handler();
    if (handler == null) {
      exchange.accept(
          DirectResponse.unavailable(
                  exchange.type,
                  "The engine is not running, so the request was not applied. Check the state of "
                      + "the bundle io.stillpoint.engine.")
              .response());
      return;
    }
    try {
      handler.handle(request.request(), exchange);
    } catch (RuntimeException | Error e) {
      // An engine failure must not propagate into the event loop.
      LOG.error("The engine failed to accept request {} ({}).", exchange.id(), request, e);
      if (exchange.get() == null) {
        exchange.accept(DirectResponse.internal(exchange.type, "Internal server error").response());
      }
    }
  }

  /** Logs a null response from the engine and returns a 500 in its place. */
  Response replaceNullResponse(Exchange exchange) {
    LOG.error("The engine returned a null response for request {}.", exchange.id());
    return DirectResponse.internal(exchange.type, "Internal server error").response();
  }

  // ---- output

  /**
   * Accounts for a response that has reached the event loop, and sends it if it is next in order.
   */
  void onResponse(Exchange exchange) {
    if (server.settings().mode() == Mode.DEVELOPMENT) {
      RejectionLog.record(exchange.name, exchange.response());
    }
    responses.onReady(exchange);
    if (exchange.authenticated) {
      client.onAuthenticatedResponse();
      timeouts.onAuthenticated();
    } else if (++unauthenticated == MAX_UNAUTHENTICATED && !inputDone) {
      server.evictions().record(Evictions.PIPELINING, peer);
      exchange.linger = true;
      finish();
    }
    if (server.isDraining()) {
      // Only a response can end a connection safely: an idle one may have a request on its way.
      exchange.linger = true;
      finish();
    }
    client.setBusy(--unanswered > 0);
    if (responses.isWriting()
        && server.budget().unreadBytes() > server.settings().limits().maxQueuedBytes() / 2) {
      // A client that pipelines without reading can fill the budget before it counts as stalled.
      evict(Evictions.MEMORY);
    }
    if (!processing && ctx.channel().isActive()) {
      sendReady();
      processDeferred();
      responses.flushSoon();
    }
  }

  /**
   * Sends the responses that are ready, then 100 Continue if the inbound request is next in order.
   */
  private void sendReady() {
    boolean last = inputDone || (server.isStopping() && inbound == null);
    responses.send(last);
    if (inbound != null && responses.isEmpty() && inbound.takeContinue()) {
      responses.sendContinue();
    }
  }

  /** Processes deferred messages until the pipeline is full again. */
  private void processDeferred() {
    while (!deferred.isEmpty() && (inbound != null || !isFull())) {
      if (discardsInput()) {
        ReferenceCountUtil.release(deferred.poll());
      } else {
        process(deferred.poll());
      }
    }
    updateReading();
  }

  void onSent(Exchange exchange) {
    unauthenticated -= exchange.authenticated ? 0 : 1;
    responses.onSent(exchange);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (!processing && ctx.channel().isWritable()) {
      processDeferred();
      responses.flushSoon();
    }
  }

  // ---- timeouts and shutdown

  /** Stops accepting requests. The connection closes after its last response. */
  void finish() {
    if (inbound == null) {
      inputDone = true;
      processDeferred();
      if (responses.isIdle()) {
        close();
      }
    } else {
      inbound.closeAfterResponse();
    }
  }

  private void yieldToNewClient() {
    if (client.confirmEviction()) {
      evict(Evictions.CONNECTIONS);
    }
  }

  private void evict(String reason) {
    if (ctx.channel().isActive()) {
      server.evictions().record(reason, peer);
      inputDone = true;
      // Past the TLS handler, which would wait for the client to read its closing message.
      ctx.pipeline().firstContext().close();
    }
  }

  /** Enforces the engine's reply timeout and the connection's timeouts. */
  void checkTimeouts(long now) {
    Limits limits = server.settings().limits();
    if (server.isStopping() && inbound == null && responses.isIdle()) {
      close();
      return;
    }
    Exchange head = responses.oldestAwaitingEngine();
    if (head != null
        && ConnectionTimeouts.hasElapsed(head.receivedNanos, limits.replyTimeoutMillis(), now)) {
      LOG.error(
          "The engine did not respond to request {} within {} ms; returning 500.",
          head.id(),
          limits.replyTimeoutMillis());
      head.accept(
          DirectResponse.internal(
                  head.type,
                  "The request timed out in the engine. It is not known whether it was applied.")
              .response());
    }
    timeouts.sampleProgress(responses.unsentBytes(), now);
    boolean memoryPressure =
        server.budget().unreadBytes() > limits.maxQueuedBytes() / MEMORY_PRESSURE_DIVISOR;
    if (memoryPressure && timeouts.isStalled(limits, now)) {
      evict(Evictions.MEMORY);
      return;
    }
    boolean bodyTimedOut =
        inbound != null
            && ConnectionTimeouts.hasElapsed(client.progress(), limits.bodyTimeoutMillis(), now);
    switch (timeouts.check(limits, now, inbound == null && responses.isIdle(), bodyTimedOut)) {
      case NONE -> {}
      case CLOSE -> close();
      case TIMED_OUT -> sendRequestTimeout();
    }
  }

  /** Responds with 408 to a partially received request. */
  private void sendRequestTimeout() {
    if (inputDone) {
      return;
    }
    if (inbound == null) {
      inbound = newRequest();
    }
    processing = true;
    inbound.abort(DirectResponse.badHttp(408, "The request did not arrive in time."));
    completeRequest(inbound);
    processing = false;
    sendReady();
    responses.flush();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      // The client closed its output but may still read responses.
      if (inbound != null || responses.isIdle() || responses.isLingering()) {
        close();
      } else {
        inputDone = true;
        responses.closeAfterLast();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    loop.remove(this);
    inputDone = true;
    if (inbound != null) {
      responses.release(inbound.finish());
      inbound = null;
    }
    deferred.forEach(ReferenceCountUtil::release);
    deferred.clear();
    responses.abandon();
    server.connectionClosed(client);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      LOG.debug("Lost a client connection: {}", cause.toString());
    } else {
      LOG.error("Closing a connection after an unexpected error.", cause);
    }
    close();
  }

  void close() {
    Channel channel = ctx.channel();
    channel.close();
  }
}
