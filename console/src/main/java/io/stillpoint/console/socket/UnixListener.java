package io.stillpoint.console.socket;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;

/**
 * Restricts the shell to the server's user and root by checking a Unix socket's peer credentials.
 * File permissions normally exclude other users; this check also covers permissions that were
 * changed or are not enforced.
 */
record UnixListener(ServerSocketChannel channel, SocketLocation location, UserPrincipal serverUser)
    implements ShellListener {
  static UnixListener open(Path runDirectory) throws IOException {
    SocketLocation location = SocketLocation.prepare(runDirectory);
    try {
      return new UnixListener(
          Platform.listen(location.socket()), location, Platform.owner(location.socket()));
    } catch (IOException e) {
      location.remove();
      throw e;
    }
  }

  @Override
  public Peer identify(SocketChannel client) throws IOException {
    UserPrincipal user = Platform.peer(client);
    return new Peer(user.getName(), user.equals(serverUser) || user.getName().equals("root"));
  }

  @Override
  public void close() throws IOException {
    channel.close();
    location.remove();
  }
}
