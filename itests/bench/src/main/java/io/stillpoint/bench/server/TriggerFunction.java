package io.stillpoint.bench.server;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A trigger's function on loopback, which passes each event to a consumer and answers at once. */
public final class TriggerFunction implements AutoCloseable {
  private final HttpServer http =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  public TriggerFunction(Consumer<String> events) throws IOException {
    http.createContext(
        "/",
        exchange -> {
          try (exchange) {
            events.accept(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, -1);
          }
        });
    http.start();
  }

  /** Creates a trigger that delivers a table's whole stream to this function. */
  public void subscribe(ServerProcess server, String table)
      throws IOException, InterruptedException {
    server
        .shell()
        .run(
            "trigger:create",
            table,
            "--starting-position=trim-horizon",
            "--url=http://127.0.0.1:" + http.getAddress().getPort());
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
