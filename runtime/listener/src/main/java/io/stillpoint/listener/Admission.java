package io.stillpoint.listener;

import io.netty.channel.socket.SocketChannel;

/**
 * Takes over a listener's new connections, each of which it must register with an event loop.
 * Called on the accepting event loop, so it must not block.
 */
public interface Admission {
  /** Returns the current maximum number of connections. */
  int limit();

  /** Adds the connection to the limiter before it returns, and starts to serve it. */
  void admit(SocketChannel channel);

  /** Closes a connection for which there is no room, at once or after an error response. */
  void reject(SocketChannel channel);
}
