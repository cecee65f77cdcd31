package io.stillpoint.console.socket;

import io.stillpoint.support.config.Platform;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Listens for shell clients, and tells the server's user from everyone else. */
sealed interface ShellListener extends Closeable permits UnixListener, LoopbackListener {
  /** A client's user name, and whether that user may use the shell. */
  record Peer(String name, boolean allowed) {}

  /** Listens where clients of a data folder look. The caller must hold the folder's lock. */
  static ShellListener open(Path runDirectory) throws IOException {
    return Platform.isPosix()
        ? UnixListener.open(runDirectory)
        : LoopbackListener.open(runDirectory);
  }

  ServerSocketChannel channel();

  /** Identifies a client that has just connected. */
  Peer identify(SocketChannel client) throws IOException;
}
