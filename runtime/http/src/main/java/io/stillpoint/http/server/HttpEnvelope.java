package io.stillpoint.http.server;

import io.netty.handler.codec.http.HttpRequest;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.http.protocol.MediaType;
import java.util.List;

/** Gives the engine access to a request's signature and codings, without copying the headers. */
record HttpEnvelope(HttpRequest request, boolean isLoopback, int maxBodyBytes, Exchange exchange)
    implements Envelope {
  @Override
  public String query() {
    int start = request.uri().indexOf('?');
    return start < 0 ? "" : request.uri().substring(start + 1);
  }

  @Override
  public List<String> headers(String name) {
    return request.headers().getAll(name);
  }

  @Override
  public boolean isForm() {
    return MediaType.of(request) == MediaType.QUERY;
  }

  @Override
  public void onAuthenticated() {
    exchange.authenticated = true;
  }

  @Override
  public void runOnResponseThread(Runnable task) {
    exchange.runOnEventLoop(task);
  }

  /** Omits the headers and the query string, with which the request could be sent again. */
  @Override
  public String toString() {
    return "HttpEnvelope";
  }
}
