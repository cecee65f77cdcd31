package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.stillpoint.console.output.Json;
import io.stillpoint.support.audit.Actor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads one request and writes its response with the security headers. Not thread-safe. */
final class WebExchange {
  private static final String JSON = "application/json";
  private static final String BEARER = "Bearer ";
  private static final int MAX_BODY_BYTES = 512 * 1024;
  private static final Map<String, String> SECURITY_HEADERS =
      Map.of(
          "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                  + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
          "Cache-Control", "no-store",
          "Cross-Origin-Opener-Policy", "same-origin",
          "Cross-Origin-Resource-Policy", "same-origin",
          "Referrer-Policy", "same-origin",
          "X-Content-Type-Options", "nosniff");

  private final HttpExchange exchange;

  WebExchange(HttpExchange exchange) {
    this.exchange = exchange;
  }

  String method() {
    return exchange.getRequestMethod();
  }

  String path() {
    return exchange.getRequestURI().getRawPath();
  }

  /** Returns a request header, or an empty string. */
  String header(String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  /** Returns the bearer token (RFC 6750), or an empty string. */
  String bearerToken() {
    String authorization = header("Authorization");
    return authorization.startsWith(BEARER) ? authorization.substring(BEARER.length()) : "";
  }

  /** Returns whether a reverse proxy declares that it relays the request for another client. */
  boolean isForwarded() {
    return Stream.of("Forwarded", "Via", "X-Forwarded-For", "X-Real-IP")
        .anyMatch(name -> !header(name).isEmpty());
  }

  String clientAddress() {
    return Actor.address(
        exchange.getRemoteAddress().getAddress().getHostAddress(), header("X-Forwarded-For"));
  }

  String localAddress() {
    return exchange.getLocalAddress().getAddress().getHostAddress();
  }

  /** Requiring a media type rules out HTML forms. */
  private void requireType(String type) {
    if (!header("Content-Type").startsWith(type)) {
      throw new HttpException(415, "The Content-Type must be " + type + ".");
    }
  }

  /** Returns the body, whose size the caller must limit. */
  InputStream binaryBody() {
    requireType("application/octet-stream");
    return exchange.getRequestBody();
  }

  JsonNode readJson() throws IOException {
    requireType(JSON);
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      throw new HttpException(413, "The request is too large.");
    }
    try {
      return Json.read(new String(body, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      // The parser's message may quote a token.
      throw new HttpException(400, "The request is not valid JSON.");
    }
  }

  void sendJson(int status, Object value) throws IOException {
    send(status, JSON, Json.write(value).getBytes(StandardCharsets.UTF_8));
  }

  void sendError(int status, String message) throws IOException {
    if (status == 401) {
      exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
    }
    sendJson(status, Map.of("message", message));
  }

  void send(int status, String contentType, byte[] body) throws IOException {
    SECURITY_HEADERS.forEach(exchange.getResponseHeaders()::set);
    exchange.getResponseHeaders().set("Content-Type", contentType);
    if (method().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
