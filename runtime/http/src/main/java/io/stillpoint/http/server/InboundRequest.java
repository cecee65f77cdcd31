package io.stillpoint.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.http.config.Limits;
import io.stillpoint.http.protocol.Cors;
import io.stillpoint.http.protocol.DirectResponse;
import io.stillpoint.http.protocol.MediaType;
import io.stillpoint.http.protocol.RequestHead;
import io.stillpoint.listener.Client;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import org.jspecify.annotations.Nullable;

/**
 * Assembles one request from its headers and body chunks.
 *
 * <p>If the request is rejected early, its remaining body is normally read and discarded so that
 * the connection can be reused. Errors that make reuse impossible abort the request instead.
 * Confined to the connection's event loop.
 */
final class InboundRequest {
  private static final AsciiString FORWARDED_FOR = AsciiString.cached("x-forwarded-for");

  /** Anyone may send a form. This suffices for the longest web identity token and policy. */
  private static final int MAX_FORM_BYTES = 32 * 1024;

  private final Exchange exchange;
  private final HttpServer server;
  private final Limits limits;
  private @Nullable DirectResponse directResponse;
  private String operation = "";
  private @Nullable String host;
  private String address;
  private final Caller.Peer peer;
  private @Nullable HttpEnvelope envelope;
  private final BodyBuffer body;
  private long contentLength;
  private long received;
  private boolean continueDue;
  private boolean complete;

  InboundRequest(Exchange exchange, HttpServer server, Client client, Caller.Peer peer) {
    body = new BodyBuffer(server.budget(), client, peer.ip());
    this.peer = peer;
    address = peer.ip();
    this.exchange = exchange;
    this.server = server;
    this.limits = server.settings().limits();
  }

  void onHeaders(HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      abort(RequestHead.malformed(request.decoderResult().cause()));
      return;
    }
    operation = RequestHead.operation(request);
    exchange.name = operation.isEmpty() ? request.method().name() : operation;
    exchange.keepAlive = HttpUtil.isKeepAlive(request);
    exchange.type = MediaType.of(request);
    exchange.fromBrowser = RequestHead.isFromBrowser(request);
    address = Actor.address(address, String.join(",", request.headers().getAll(FORWARDED_FOR)));
    Cors cors = new Cors(server.settings().corsOrigins());
    exchange.extraHeaders = cors.responseHeaders(request);
    directResponse = checkOrigin(cors, request);
    if (directResponse == null) {
      directResponse = RequestHead.check(request, this::checkHost, server::health);
    }
    contentLength = HttpUtil.getContentLength(request, -1L);
    if (directResponse == null && contentLength > maxBodyBytes()) {
      directResponse = DirectResponse.tooLarge();
    }
    if (directResponse == null) {
      host = RequestHead.host(request);
      envelope =
          new HttpEnvelope(
              request, server.settings().isLoopback(), limits.maxBodyBytes(), exchange);
    }
    boolean expectsContinue = RequestHead.expectsContinue(request);
    if (directResponse != null && (directResponse.close() || expectsContinue)) {
      // After a rejected Expect header the client may or may not send the body, so the start of the
      // next request cannot be found.
      abort(directResponse);
    } else {
      continueDue = expectsContinue;
    }
  }

  private int maxBodyBytes() {
    return exchange.type == MediaType.QUERY
        ? Math.min(MAX_FORM_BYTES, limits.maxBodyBytes())
        : limits.maxBodyBytes();
  }

  /** Returns a refusal or the response to a preflight, or null to continue. */
  private @Nullable DirectResponse checkOrigin(Cors cors, HttpRequest request) {
    DirectResponse refusal = cors.refusal(request);
    if (refusal == null) {
      return cors.preflight(request);
    }
    auditDenial("UnknownOrigin");
    return refusal;
  }

  private boolean checkHost(String name) {
    boolean allowed = server.allowsHost(name);
    if (!allowed) {
      auditDenial("UnknownHost");
    }
    return allowed;
  }

  private void auditDenial(String error) {
    new AuditEvent(new Actor("api", "", address), "Unknown", "", AuditEvent.Result.DENIED)
        .with("error", error)
        .record();
  }

  void onContent(HttpContent content) {
    if (content.decoderResult().isFailure()) {
      abort(DirectResponse.badHttp(400, "The request's chunked body is not valid HTTP/1.1."));
      return;
    }
    boolean last = content instanceof LastHttpContent;
    ByteBuf bytes = content.content();
    continueDue &= bytes.readableBytes() == 0;
    if (received + bytes.readableBytes() > maxBodyBytes()) {
      abort(DirectResponse.tooLarge());
      return;
    }
    if (directResponse == null && !last && received == 0) {
      directResponse = checkBeforeBuffering();
    }
    received += bytes.readableBytes();
    if (directResponse == null
        && !body.append(bytes, last, contentLength, limits.maxQueuedBytes())) {
      directResponse =
          overloaded(
              "queued requests and responses are close to " + limits.maxQueuedBytes() + " bytes");
      body.drop();
    }
    if (directResponse == null && last) {
      // Not earlier, or stalled requests could use up the limit.
      exchange.counted = server.budget().tryAcquireRequest(limits.maxQueuedRequests());
      if (!exchange.counted) {
        directResponse = overloaded(limits.maxQueuedRequests() + " requests are waiting");
      }
    }
    complete = last;
  }

  /** Returns the engine's rejection of the headers, or null if the body is worth buffering. */
  private @Nullable DirectResponse checkBeforeBuffering() {
    RequestHandler handler = server.handler();
    Response rejection = handler == null ? null : handler.checkHeaders(request());
    return rejection == null ? null : new DirectResponse(rejection, exchange.type, false);
  }

  private DirectResponse overloaded(String reason) {
    return DirectResponse.unavailable(
        exchange.type,
        "The server is busy: "
            + reason
            + ", which is its limit. The request was not applied; retry later.");
  }

  /** Stops reading the request; the connection closes after the given response. */
  void abort(DirectResponse response) {
    exchange.keepAlive = false;
    exchange.linger = true;
    directResponse = response;
    complete = true;
  }

  void closeAfterResponse() {
    exchange.keepAlive = false;
  }

  /** Returns whether the request has been fully read or aborted. */
  boolean isComplete() {
    return complete;
  }

  /** Returns true, at most once, if the client is waiting for 100 Continue. */
  boolean takeContinue() {
    boolean due = continueDue;
    continueDue = false;
    return due;
  }

  /** Returns the exchange, which takes over the reserved bytes of a complete body. */
  Exchange finish() {
    body.drop();
    exchange.reservedBytes = body.reservedBytes();
    return exchange;
  }

  /** Returns the response to send without calling the engine, or null to dispatch the request. */
  @Nullable DirectResponse directResponse() {
    return directResponse;
  }

  /** Builds the engine's request. */
  Request request() {
    Caller caller =
        Caller.unauthenticated(
            host == null ? server.address().getAuthority() : host, address, peer);
    return new Request(caller, operation, body.bytes(), exchange.id(), envelope);
  }

  /** Returns the operation name, for logging. */
  @Override
  public String toString() {
    return operation;
  }
}
