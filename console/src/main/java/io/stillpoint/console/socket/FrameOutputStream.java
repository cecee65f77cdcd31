package io.stillpoint.console.socket;

import java.io.IOException;
import java.io.OutputStream;

/** An output stream that sends each write to the client as a frame of a fixed type. */
final class FrameOutputStream extends OutputStream {
  private final FrameWriter frames;
  private final byte type;

  FrameOutputStream(FrameWriter frames, byte type) {
    this.frames = frames;
    this.type = type;
  }

  @Override
  public void write(int b) throws IOException {
    frames.write(type, new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (length > 0) {
      frames.write(type, bytes, offset, length);
    }
  }
}
