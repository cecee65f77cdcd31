package io.stillpoint.system.kill;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.stillpoint.system.AdminClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An HTTP endpoint in the place of a Lambda function. It notes the attribute {@code n} of each
 * record.
 */
final class TestFunction implements AutoCloseable {
  /** The values that it has processed, with repetitions. */
  final List<Long> processed = new CopyOnWriteArrayList<>();

  /** The values on which it throws. */
  final Set<Long> poison = ConcurrentHashMap.newKeySet();

  volatile boolean down;
  volatile String authorization;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  TestFunction() throws IOException {
    server.createContext("/", this::invoke);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  List<Long> distinct() {
    return processed.stream().distinct().toList();
  }

  private void invoke(HttpExchange exchange) throws IOException {
    try (exchange) {
      authorization = exchange.getRequestHeaders().getFirst("Authorization");
      JsonNode event =
          AdminClient.parse(
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      List<Long> values =
          event.findValues("NewImage").stream().map(image -> image.at("/n/N").asLong()).toList();
      if (down) {
        return;
      } else if (Collections.disjoint(values, poison)) {
        processed.addAll(values);
      } else {
        exchange.getResponseHeaders().add("X-Amz-Function-Error", "Unhandled");
      }
      exchange.sendResponseHeaders(200, -1);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
