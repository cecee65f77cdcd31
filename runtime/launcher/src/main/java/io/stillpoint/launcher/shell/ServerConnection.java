package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.data.FolderLock;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Connects to the shell socket of the server on a data folder. The socket is {@code
 * run/shell.sock}, unless that path is too long and {@code run/shell.path} names another location.
 * On Windows, {@code run/shell.port} has a loopback port and the token to send there.
 */
final class ServerConnection {
  private ServerConnection() {}

  /**
   * Opens a connection that the caller must close.
   *
   * @throws LaunchException with {@link ExitStatus#NO_SERVER} if no server holds the folder's lock
   */
  static SocketChannel connect(Path data) throws LaunchException {
    Path run = data.resolve("run");
    try {
      return Platform.isPosix() ? Platform.connect(socketPath(run)) : connectToPort(run);
    } catch (IOException e) {
      throw explain(data, run, e);
    }
  }

  private static SocketChannel connectToPort(Path run) throws IOException {
    List<String> lines = Files.readAllLines(run.resolve("shell.port"));
    // The port of a killed server may now belong to another user.
    if (FolderLock.holder(run).isEmpty() || lines.size() != 2) {
      throw new IOException("its port is unknown");
    }
    SocketChannel channel =
        SocketChannel.open(
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(lines.get(0))));
    try {
      channel.write(StandardCharsets.UTF_8.encode(lines.get(1)));
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static Path socketPath(Path run) throws IOException {
    Path redirect = run.resolve("shell.path");
    return Files.exists(redirect)
        ? Path.of(Files.readString(redirect).strip())
        : run.toRealPath().resolve("shell.sock");
  }

  private static LaunchException explain(Path data, Path run, IOException e) {
    try {
      if (FolderLock.holder(run).isEmpty()) {
        return noServer(data);
      }
    } catch (IOException unreadable) {
      return new LaunchException(
          ExitStatus.FAILED,
          "cannot read "
              + run
              + ": "
              + unreadable.getMessage()
              + ". Only the server's user and root can use the shell.");
    }
    return new LaunchException(
        ExitStatus.FAILED,
        "the server on "
            + data
            + " is not accepting shell connections ("
            + e.getMessage()
            + "). It may be starting or stopping; otherwise see its log.");
  }

  static LaunchException noServer(Path data) {
    return new LaunchException(
        ExitStatus.NO_SERVER,
        "no server runs on "
            + data.toAbsolutePath().normalize()
            + "; use --data to select another folder");
  }
}
