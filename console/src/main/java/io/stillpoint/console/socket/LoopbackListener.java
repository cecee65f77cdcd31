package io.stillpoint.console.socket;

import io.stillpoint.support.config.DurableFiles;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.UUID;

/**
 * Replaces the Unix socket on Windows, where Java reports no peer credentials. Any user or web page
 * can reach a loopback port, so a client must first send a random token. The port and the token are
 * the two lines of {@code run/shell.port}, which only the server's user can read.
 */
final class LoopbackListener implements ShellListener {
  /** Short, because other clients wait meanwhile. */
  private static final int READ_TIMEOUT_MILLIS = 2_000;

  private final String token = UUID.randomUUID().toString();
  private final ServerSocketChannel channel;
  private final Path file;

  private LoopbackListener(ServerSocketChannel channel, Path file) {
    this.channel = channel;
    this.file = file;
  }

  static LoopbackListener open(Path runDirectory) throws IOException {
    var listener =
        new LoopbackListener(ServerSocketChannel.open(), runDirectory.resolve("shell.port"));
    try {
      listener.bind();
      return listener;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  private void bind() throws IOException {
    channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    String lines = channel.socket().getLocalPort() + "\n" + token + "\n";
    DurableFiles.replace(file, lines.getBytes(StandardCharsets.UTF_8), Platform.privateFile());
  }

  @Override
  public ServerSocketChannel channel() {
    return channel;
  }

  @Override
  public Peer identify(SocketChannel client) {
    return sendsToken(client.socket())
        ? new Peer(System.getProperty("user.name"), true)
        : new Peer("unknown", false);
  }

  private boolean sendsToken(Socket client) {
    byte[] expected = token.getBytes(StandardCharsets.UTF_8);
    try {
      client.setTcpNoDelay(true);
      client.setSoTimeout(READ_TIMEOUT_MILLIS);
      return MessageDigest.isEqual(expected, client.getInputStream().readNBytes(expected.length));
    } catch (IOException e) {
      return false;
    }
  }

  /** Deletes the file first, so that it never leads a client to the port's next owner. */
  @Override
  public void close() throws IOException {
    try (channel) {
      Files.deleteIfExists(file);
    }
  }
}
