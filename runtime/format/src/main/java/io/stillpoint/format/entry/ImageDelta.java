package io.stillpoint.format.entry;

import io.stillpoint.api.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Expresses one image of an item by its differences from another, the base. Most writes leave most
 * attributes as they were. This runs on the request's thread, where a general compressor would be
 * too slow, and would not see far enough back in a large item.
 *
 * <p>A delta is a series of steps. Each has a count and that many literal bytes, and then the
 * offset and length of bytes to copy from the base. A delta copies no more bytes than the base has,
 * so decoding at most doubles the memory of a record.
 */
final class ImageDelta {
  private static final int STEP_BYTES = 3 * Integer.BYTES;
  private static final int MIN_COPY = 2 * STEP_BYTES;
  private static final int WORD = Long.BYTES;

  private ImageDelta() {}

  /** Returns a delta, or empty unless it is shorter than the image. */
  static Optional<Bytes> encode(byte[] image, byte[] base) {
    if (image.length < MIN_COPY || base.length < MIN_COPY) {
      return Optional.empty();
    }
    int[] offsets = indexWords(base);
    ByteBuffer words = ByteBuffer.wrap(image);
    ByteBuffer out = ByteBuffer.allocate(image.length + STEP_BYTES);
    int allowance = base.length;
    int encoded = 0;
    int at = 0;
    while (at + WORD <= image.length && allowance >= MIN_COPY) {
      int offset = offsets[hash(words.getLong(at), offsets.length)];
      int length = Math.min(allowance, commonLength(image, at, base, offset));
      if (length >= MIN_COPY) {
        out.putInt(at - encoded).put(image, encoded, at - encoded).putInt(offset).putInt(length);
        allowance -= length;
        at += length;
        encoded = at;
      } else {
        // Hurry through bytes that have changed. An odd stride meets every alignment of a word.
        at += ((at - encoded) / 128) | 1;
      }
    }
    out.putInt(image.length - encoded).put(image, encoded, image.length - encoded);
    out.putInt(0).putInt(0);
    return out.position() < image.length
        ? Optional.of(Bytes.wrap(Arrays.copyOf(out.array(), out.position())))
        : Optional.empty();
  }

  static Bytes decode(byte[] delta, byte[] base) {
    ByteArrayOutputStream image = new ByteArrayOutputStream(delta.length + base.length);
    ByteBuffer in = ByteBuffer.wrap(delta);
    while (in.hasRemaining()) {
      int literals = in.getInt();
      image.write(delta, in.position(), literals);
      in.position(in.position() + literals);
      image.write(base, in.getInt(), in.getInt());
    }
    return Bytes.wrap(image.toByteArray());
  }

  /** Returns, for each hash, the offset of the first aligned word that has it, or else 0. */
  private static int[] indexWords(byte[] base) {
    int[] offsets = new int[2 * Integer.highestOneBit(base.length / WORD)];
    ByteBuffer words = ByteBuffer.wrap(base);
    for (int offset = (base.length / WORD - 1) * WORD; offset >= 0; offset -= WORD) {
      offsets[hash(words.getLong(offset), offsets.length)] = offset;
    }
    return offsets;
  }

  /** Fibonacci hashing into a number of buckets that is a power of two. */
  private static int hash(long word, int buckets) {
    return (int) ((word * 0x9e3779b97f4a7c15L) >>> Long.numberOfLeadingZeros(buckets - 1L));
  }

  private static int commonLength(byte[] image, int at, byte[] base, int offset) {
    int mismatch = Arrays.mismatch(image, at, image.length, base, offset, base.length);
    return mismatch < 0 ? image.length - at : mismatch;
  }
}
