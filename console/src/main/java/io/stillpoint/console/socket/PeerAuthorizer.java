package io.stillpoint.console.socket;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the shell to the server's user and root by checking the socket's peer credentials. File
 * permissions normally exclude other users; this check also covers permissions that were changed or
 * are not enforced.
 */
final class PeerAuthorizer {
  private final UserPrincipal serverUser;
  private final @Nullable UserPrincipal root;

  private PeerAuthorizer(UserPrincipal serverUser, @Nullable UserPrincipal root) {
    this.serverUser = serverUser;
    this.root = root;
  }

  /** Creates an authorizer that accepts root and the owner of a file created by this process. */
  static PeerAuthorizer forOwnerOf(Path file) throws IOException {
    UserPrincipal root;
    try {
      root = FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("root");
    } catch (IOException e) {
      // This system has no user named root.
      root = null;
    }
    return new PeerAuthorizer(Files.getOwner(file), root);
  }

  /** Returns the operating system user name of the connected client. */
  static String userName(SocketChannel channel) throws IOException {
    return channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName();
  }

  boolean allows(SocketChannel channel) throws IOException {
    UnixDomainPrincipal peer = channel.getOption(ExtendedSocketOptions.SO_PEERCRED);
    return peer.user().equals(serverUser) || peer.user().equals(root);
  }
}
