package io.stillpoint.engine.changelog;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses the records of a chunk with zlib, where that is worth the time. */
final class Compression {
  private static final int MIN_BYTES = 512;

  /** Random data is the slowest to compress, so a sample decides whether to try the rest. */
  private static final int SAMPLE_BYTES = 8 << 10;

  private Compression() {}

  /**
   * Returns the compressed bytes, or empty unless they save a quarter, as even random text does.
   */
  static Optional<ByteBuffer> deflate(byte[] plain) {
    boolean promising =
        plain.length >= MIN_BYTES
            && (plain.length <= 2 * SAMPLE_BYTES || shrink(plain, SAMPLE_BYTES).isPresent());
    return promising ? shrink(plain, plain.length) : Optional.empty();
  }

  private static Optional<ByteBuffer> shrink(byte[] plain, int length) {
    Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    try {
      deflater.setInput(plain, 0, length);
      deflater.finish();
      ByteBuffer out = ByteBuffer.allocate(length - length / 4);
      deflater.deflate(out);
      return deflater.finished() ? Optional.of(out.flip()) : Optional.empty();
    } finally {
      deflater.end();
    }
  }

  /** Restores bytes of a known length. */
  static ByteBuffer inflate(ByteBuffer compressed, int length) {
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(compressed);
      // The spare byte lets the inflater go on to the checksum.
      ByteBuffer out = ByteBuffer.allocate(length + 1);
      if (inflater.inflate(out) != length || !inflater.finished()) {
        throw new DataFormatException("wrong length");
      }
      return out.flip();
    } catch (DataFormatException e) {
      throw new IllegalArgumentException("a chunk of the change log is damaged", e);
    } finally {
      inflater.end();
    }
  }
}
