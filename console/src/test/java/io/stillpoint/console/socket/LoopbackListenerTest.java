package io.stillpoint.console.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("DEV-5")
class LoopbackListenerTest {
  @TempDir Path run;
  private LoopbackListener listener;
  private Path file;

  @BeforeEach
  void listen() throws IOException {
    listener = LoopbackListener.open(run);
    file = run.resolve("shell.port");
  }

  @AfterEach
  void close() throws IOException {
    listener.close();
  }

  private boolean admits(String greeting) throws IOException {
    int port = Integer.parseInt(Files.readAllLines(file).get(0));
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        SocketChannel accepted = listener.channel().accept()) {
      client.getOutputStream().write(greeting.getBytes(StandardCharsets.UTF_8));
      return listener.identify(accepted).allowed();
    }
  }

  @Test
  void admitsOnlyTheWholeToken() throws IOException {
    String token = Files.readAllLines(file).get(1);
    assertFalse(admits(UUID.randomUUID().toString()));
    assertFalse(admits("POST / HTTP/1.1\r\nHost: localhost\r\n\r\n" + token));
    assertFalse(admits(token.substring(0, 8)));
    assertTrue(admits(token));
  }

  @Test
  void keepsPortLocalAndTokenPrivate() throws IOException {
    assertTrue(listener.channel().socket().getInetAddress().isLoopbackAddress());
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    listener.close();
    assertFalse(Files.exists(file));
  }
}
