package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Arrays;
import java.util.Objects;

/**
 * The key of an entry within a space, ordered by partition key and then by sort key as unsigned
 * bytes. The engine encodes both parts so that this order matches DynamoDB's.
 *
 * @param partition never empty in a stored entry
 * @param sort may be empty
 */
public record EntryKey(Bytes partition, Bytes sort) implements Comparable<EntryKey> {
  /** A lower bound that sorts before every stored key. */
  public static final EntryKey LEAST = new EntryKey(Bytes.EMPTY, Bytes.EMPTY);

  private static final byte ESCAPED = (byte) 0xFF;

  public EntryKey {
    Objects.requireNonNull(partition, "partition");
    Objects.requireNonNull(sort, "sort");
  }

  /** Returns the smallest key greater than this one. */
  public EntryKey next() {
    return new EntryKey(partition, sort.next());
  }

  /**
   * Encodes both parts as one byte string with the same order, for single-column indexes: the
   * {@link #terminated} partition key followed by the sort key.
   */
  public Bytes joined() {
    return terminated(partition).concat(sort);
  }

  /**
   * Decodes the result of {@link #joined()}.
   *
   * @throws IllegalArgumentException if the encoding is malformed
   */
  public static EntryKey split(Bytes joined) {
    byte[] bytes = joined.array();
    byte[] partition = new byte[bytes.length];
    int length = 0;
    for (int i = 0; i + 1 < bytes.length; i++) {
      if (bytes[i] != 0) {
        partition[length++] = bytes[i];
      } else if (bytes[i + 1] == ESCAPED) {
        partition[length++] = 0;
        i++;
      } else if (bytes[i + 1] == 0) {
        return new EntryKey(
            Bytes.wrap(partition).slice(0, length), joined.slice(i + 2, bytes.length));
      } else {
        break;
      }
    }
    throw new MalformedException();
  }

  /**
   * Thrown by {@link #split}. A backend may pass it on for a stored key: the engine then fails the
   * call, but does not blame the backend. Since contract 1.2.
   */
  public static final class MalformedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private MalformedException() {
      // The key is a client's data.
      super("a stored key is damaged");
    }
  }

  /**
   * Escapes each 0x00 as 0x00 0xFF and appends 0x00 0x00. The encoding preserves order and is
   * prefix-free, so other bytes may follow it.
   */
  public static Bytes terminated(Bytes component) {
    byte[] bytes = component.array();
    int zeros = 0;
    for (byte b : bytes) {
      if (b == 0) {
        zeros++;
      }
    }
    byte[] out = Arrays.copyOf(bytes, bytes.length + zeros + 2);
    if (zeros > 0) {
      int at = 0;
      for (byte b : bytes) {
        out[at++] = b;
        if (b == 0) {
          out[at++] = ESCAPED;
        }
      }
      Arrays.fill(out, at, out.length, (byte) 0);
    }
    return Bytes.wrap(out);
  }

  @Override
  public int compareTo(EntryKey other) {
    int order = partition.compareTo(other.partition);
    return order != 0 ? order : sort.compareTo(other.sort);
  }
}
