package io.stillpoint.console.socket;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** Reads the client's frames, which the package documentation describes. Not thread-safe. */
final class FrameReader {
  static final byte COMMAND = 'C';
  static final int MAX_COMMAND_BYTES = 1 << 20;

  static final int HEADER_BYTES = 5;

  private final SocketChannel channel;

  FrameReader(SocketChannel channel) {
    this.channel = channel;
  }

  /**
   * Blocks until the next command line arrives.
   *
   * @return the line in UTF-8, or null if the client closed the connection
   * @throws IOException if reading fails or the frame is malformed
   */
  byte @Nullable [] readCommand() throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    if (!readFully(header)) {
      return null;
    }
    header.flip();
    byte type = header.get();
    int length = header.getInt();
    if (type != COMMAND || length < 0 || length > MAX_COMMAND_BYTES) {
      throw new IOException("Invalid command frame: type " + type + ", length " + length);
    }
    ByteBuffer payload = ByteBuffer.allocate(length);
    if (!readFully(payload)) {
      throw new EOFException("Connection closed in the middle of a frame");
    }
    return payload.array();
  }

  private boolean readFully(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        if (buffer.position() > 0) {
          throw new EOFException("Connection closed in the middle of a frame");
        }
        return false;
      }
    }
    return true;
  }
}
