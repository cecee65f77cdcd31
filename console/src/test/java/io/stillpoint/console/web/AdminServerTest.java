package io.stillpoint.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the admin listener's settings and its choice of a port. */
@Tag("OPS-7")
class AdminServerTest {
  private static AdminSettings settings(Map<String, ?> values) throws IOException {
    return AdminSettings.of(values, key -> null);
  }

  private static AdminServer start(Map<String, ?> values) throws IOException {
    return new AdminServer(settings(values), 0, HttpExchange::close);
  }

  @Test
  void movesOnlyTheDefaultPortWhenItIsBusy() throws IOException {
    try (AdminServer first = start(Map.of());
        AdminServer second = start(Map.of())) {
      assertNotEquals(first.port(), second.port());
      assertThrows(IOException.class, () -> start(Map.of("port", first.port())));
    }
  }

  @Test
  void allowsAnonymousReadersOnlyOnLoopback() throws IOException {
    assertTrue(settings(Map.of()).isLocal());
    for (String host : List.of("0.0.0.0", "::", "192.0.2.1")) {
      assertFalse(
          AdminSettings.of(Map.of("host", "127.0.0.1"), Map.of("stillpoint.admin.host", host)::get)
              .isLocal(),
          host);
    }
  }

  @Test
  void rejectsCertificateWithoutKey() {
    assertThrows(
        IllegalArgumentException.class, () -> settings(Map.of("tlsCertificate", "cert.pem")));
  }

  @Test
  void respondsDespiteIdleConnections() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (AdminServer server =
        new AdminServer(
            settings(Map.of("port", 0)), 0, exchange -> exchange.sendResponseHeaders(204, -1))) {
      for (int i = 0; i < 200; i++) {
        idle.add(new Socket(server.settings().host(), server.port()));
      }
      HttpURLConnection probe =
          (HttpURLConnection) URI.create(server.address()).toURL().openConnection();
      probe.setReadTimeout(20_000);
      assertEquals(204, probe.getResponseCode());
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }
}
