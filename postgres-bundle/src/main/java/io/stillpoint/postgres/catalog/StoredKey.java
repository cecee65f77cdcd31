package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import java.util.Arrays;

/**
 * Splits a joined (partition and sort) key into three columns, because a key can exceed the
 * 2,704-byte limit of a B-tree tuple.
 *
 * <p>Column {@code p} holds a prefix of up to {@value #PREFIX_BYTES} bytes, {@code t} the tail, and
 * {@code d} a digest of the tail. Keys sort by {@code (p, t)}, and the primary key covers {@code
 * (p, d)}. Callers must not modify the returned arrays.
 */
public final class StoredKey implements Comparable<StoredKey> {
  static final int PREFIX_BYTES = 1024;
  private static final int DIGEST_BYTES = 16;
  private static final byte[] EMPTY = new byte[0];

  private final byte[] prefix;
  private final byte[] tail;
  private final byte[] digest;

  private StoredKey(byte[] prefix, byte[] tail, byte[] digest) {
    this.prefix = prefix;
    this.tail = tail;
    this.digest = digest;
  }

  /** Splits a joined key. The result may share the array. */
  public static StoredKey of(byte[] joined) {
    if (joined.length <= PREFIX_BYTES) {
      return new StoredKey(joined, EMPTY, EMPTY);
    }
    byte[] bytes = Arrays.copyOfRange(joined, PREFIX_BYTES, joined.length);
    byte[] digest = Arrays.copyOf(Bytes.wrap(bytes).sha256().array(), DIGEST_BYTES);
    return new StoredKey(Arrays.copyOf(joined, PREFIX_BYTES), bytes, digest);
  }

  /** Returns the indexed prefix. */
  public byte[] prefix() {
    return prefix;
  }

  /** Returns the bytes after the prefix. Most keys have none. */
  public byte[] tail() {
    return tail;
  }

  /** Returns the first 16 bytes of the tail's SHA-256 hash, or no bytes if the tail is empty. */
  public byte[] digest() {
    return digest;
  }

  /** Reassembles a joined key from its columns. */
  static Bytes joined(byte[] prefix, byte[] tail) {
    if (tail.length == 0) {
      return Bytes.wrap(prefix);
    }
    byte[] joined = Arrays.copyOf(prefix, prefix.length + tail.length);
    System.arraycopy(tail, 0, joined, prefix.length, tail.length);
    return Bytes.wrap(joined);
  }

  @Override
  public int compareTo(StoredKey other) {
    int order = Arrays.compareUnsigned(prefix, other.prefix);
    return order != 0 ? order : Arrays.compareUnsigned(tail, other.tail);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoredKey key
        && Arrays.equals(prefix, key.prefix)
        && Arrays.equals(tail, key.tail);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(prefix) + Arrays.hashCode(tail);
  }
}
