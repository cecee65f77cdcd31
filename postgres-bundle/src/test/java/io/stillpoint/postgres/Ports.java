package io.stillpoint.postgres;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses ports for the servers that tests start. */
public final class Ports {
  private Ports() {}

  /**
   * Returns a free port below the ephemeral range. The kernel could give one from that range to
   * another test's socket while the server is starting or stopped.
   */
  public static int free() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return free.getLocalPort();
      } catch (BindException inUse) {
        if (attempt == 100) {
          throw inUse;
        }
      }
    }
  }
}
