package io.stillpoint.bench.server;

import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a distant server by delaying the bytes sent to a loopback port. The delays of
 * consecutive packets overlap, as on a network, so each round trip pays once.
 */
final class DelayProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
  private final int targetPort;
  private final Duration delay;

  DelayProxy(int targetPort, Duration delay) throws IOException {
    this.targetPort = targetPort;
    this.delay = delay;
    Threads.create("proxy-accept", this::accept).start();
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(listener.getInetAddress(), targetPort);
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        Threads.create("proxy-requests", () -> forwardRequests(client, server)).start();
        Threads.create("proxy-responses", () -> forwardResponses(server, client)).start();
      }
    } catch (IOException e) {
      // The proxy or its target was closed.
    }
  }

  private void forwardRequests(Socket client, Socket server) {
    ScheduledExecutorService sender =
        Executors.newSingleThreadScheduledExecutor(Threads.factory("proxy-delay"));
    byte[] buffer = new byte[64 << 10];
    try {
      InputStream in = client.getInputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        byte[] packet = Arrays.copyOf(buffer, count);
        var _ =
            sender.schedule(
                () -> {
                  server.getOutputStream().write(packet);
                  return null;
                },
                delay.toNanos(),
                TimeUnit.NANOSECONDS);
      }
    } catch (IOException e) {
      // Either peer closed the connection.
    } finally {
      var _ =
          sender.schedule(
              () -> {
                server.close();
                return null;
              },
              delay.toNanos(),
              TimeUnit.NANOSECONDS);
      sender.shutdown();
    }
  }

  private static void forwardResponses(Socket server, Socket client) {
    try (client) {
      server.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException e) {
      // Either peer closed the connection.
    }
  }

  /** Stops accepting connections. Open connections end with their peers. */
  @Override
  public void close() throws IOException {
    listener.close();
  }
}
