package io.stillpoint.console.socket;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the frames described in the package documentation. Supports one reader and
 * concurrent writers.
 *
 * <p>Uses the channel directly because Java 17's channel streams share one lock for both
 * directions, so a blocked reader would block all writers.
 */
final class FrameChannel {
  static final byte COMMAND = 'C';
  static final byte OUTPUT = 'O';
  static final byte ERROR = 'E';
  static final byte PROGRESS = 'P';
  static final byte EXIT = 'X';
  static final int MAX_COMMAND_BYTES = 1 << 20;

  private static final int HEADER_BYTES = 5;

  private final SocketChannel channel;

  FrameChannel(SocketChannel channel) {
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

  synchronized void write(byte type, byte[] bytes, int offset, int length) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + length);
    frame.put(type).putInt(length).put(bytes, offset, length).flip();
    while (frame.hasRemaining()) {
      channel.write(frame);
    }
  }

  void writeProgress(OptionalInt percent, String text) throws IOException {
    byte[] line = text.getBytes(StandardCharsets.UTF_8);
    ByteBuffer payload =
        ByteBuffer.allocate(1 + line.length).put((byte) percent.orElse(-1)).put(line);
    write(PROGRESS, payload.array(), 0, payload.capacity());
  }

  void writeExit(int status) throws IOException {
    write(EXIT, ByteBuffer.allocate(Integer.BYTES).putInt(status).array(), 0, Integer.BYTES);
  }
}
