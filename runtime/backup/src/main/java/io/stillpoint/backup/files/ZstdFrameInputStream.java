package io.stillpoint.backup.files;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Passes on the compressed frames of a Zstandard file (RFC 8878, section 3.1), and fails unless the
 * file ends with a whole frame. The decompressor alone would ignore the first bytes of a truncated
 * frame, and reject skippable frames.
 */
final class ZstdFrameInputStream extends InputStream {
  private static final int MAGIC = 0xFD2FB528;
  private static final int SKIPPABLE_MAGIC = 0x184D2A50;
  private static final int SKIPPABLE_MASK = 0xFFFFFFF0;
  private static final int SINGLE_SEGMENT_FLAG = 0x20;
  private static final int CHECKSUM_FLAG = 0x04;
  private static final int BLOCK_HEADER_BYTES = 3;
  private static final int RLE_BLOCK = 1;

  private final PushbackInputStream in;
  private boolean inFrame;
  private int checksumBytes;

  /** The number of bytes before the next frame header or block header. */
  private int remaining;

  ZstdFrameInputStream(InputStream file) {
    in = new PushbackInputStream(file, Long.BYTES);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    while (remaining == 0) {
      if (inFrame) {
        startBlock();
      } else if (isAtEnd()) {
        return -1;
      } else {
        startFrame();
      }
    }
    int count = in.read(buffer, offset, Math.min(length, remaining));
    if (count < 0) {
      throw new EOFException();
    }
    remaining -= count;
    return count;
  }

  private void startFrame() throws IOException {
    ByteBuffer header = peek(Long.BYTES);
    int magic = header.getInt();
    if ((magic & SKIPPABLE_MASK) == SKIPPABLE_MAGIC) {
      // Read the content, because skipping can pass the end of a file without an error.
      for (long left = Long.BYTES + Integer.toUnsignedLong(header.getInt()); left > 0; left--) {
        if (in.read() < 0) {
          throw new EOFException();
        }
      }
      return;
    }
    if (magic != MAGIC) {
      throw new IOException("the rest of the file is not valid Zstandard data");
    }
    int descriptor = Byte.toUnsignedInt(header.get());
    int windowBytes = (descriptor & SINGLE_SEGMENT_FLAG) == 0 ? 1 : 0;
    int dictionaryBytes = (1 << (descriptor & 3)) / 2;
    int sizeFlag = descriptor >> 6;
    int sizeBytes = sizeFlag == 0 ? 1 - windowBytes : 1 << sizeFlag;
    remaining = header.position() + windowBytes + dictionaryBytes + sizeBytes;
    checksumBytes = (descriptor & CHECKSUM_FLAG) == 0 ? 0 : Integer.BYTES;
    inFrame = true;
  }

  private void startBlock() throws IOException {
    int header = peek(BLOCK_HEADER_BYTES).getInt();
    boolean last = (header & 1) != 0;
    int type = (header >> 1) & 3;
    remaining =
        BLOCK_HEADER_BYTES + (type == RLE_BLOCK ? 1 : header >> 3) + (last ? checksumBytes : 0);
    inFrame = !last;
  }

  private boolean isAtEnd() throws IOException {
    byte[] next = in.readNBytes(1);
    in.unread(next);
    return next.length == 0;
  }

  /** Returns the next bytes, padded with zeros, without consuming them. */
  private ByteBuffer peek(int count) throws IOException {
    byte[] bytes = new byte[Long.BYTES];
    if (in.readNBytes(bytes, 0, count) < count) {
      throw new EOFException();
    }
    in.unread(bytes, 0, count);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
