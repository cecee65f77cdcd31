package io.stillpoint.api.bytes;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte string, ordered lexicographically by unsigned byte value.
 *
 * <p>To keep large values cheap, {@link #wrap} and {@link #array} do not copy. Callers must not
 * modify an array passed to or returned from those methods.
 */
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Takes ownership of an array without copying it. */
  public static Bytes wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new Bytes(array);
  }

  /** Encodes text as UTF-8. The text must not contain unpaired surrogates. */
  public static Bytes utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the backing array, which the caller must not modify. */
  public byte[] array() {
    return array;
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  /** Returns the byte at an index as a value from 0 to 255. */
  public int at(int index) {
    return array[index] & 0xFF;
  }

  /** Copies the bytes between {@code from} (inclusive) and {@code to} (exclusive). */
  public Bytes slice(int from, int to) {
    return wrap(Arrays.copyOfRange(array, from, to));
  }

  /** Returns these bytes followed by {@code tail}. */
  public Bytes concat(Bytes tail) {
    if (tail.isEmpty()) {
      return this;
    }
    byte[] joined = Arrays.copyOf(array, array.length + tail.array.length);
    System.arraycopy(tail.array, 0, joined, array.length, tail.array.length);
    return wrap(joined);
  }

  public boolean startsWith(Bytes prefix) {
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  /** Returns the smallest byte string greater than this one, by appending a zero byte. */
  public Bytes next() {
    return wrap(Arrays.copyOf(array, array.length + 1));
  }

  /**
   * Returns the exclusive upper bound of all byte strings with this prefix, or null if there is
   * none because the prefix is empty or all 0xFF.
   */
  public @Nullable Bytes prefixEnd() {
    int last = array.length;
    while (last > 0 && array[last - 1] == (byte) 0xFF) {
      last--;
    }
    if (last == 0) {
      return null;
    }
    byte[] end = Arrays.copyOf(array, last);
    end[last - 1]++;
    return wrap(end);
  }

  /** Returns the 32-byte SHA-256 digest. */
  public Bytes sha256() {
    try {
      // Every write hashes its key, and a copy is cheaper than a search of the providers.
      return wrap(((MessageDigest) Sha256.PROTOTYPE.clone()).digest(array));
    } catch (CloneNotSupportedException e) {
      return wrap(Sha256.create().digest(array));
    }
  }

  private static final class Sha256 {
    static final MessageDigest PROTOTYPE = create();

    static MessageDigest create() {
      try {
        return MessageDigest.getInstance("SHA-256");
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every Java platform has SHA-256", e);
      }
    }
  }

  /** Decodes these bytes as UTF-8. */
  public String utf8() {
    return new String(array, StandardCharsets.UTF_8);
  }

  /** Returns these bytes in lowercase hexadecimal. */
  public String hex() {
    return HexFormat.of().formatHex(array);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes b && Arrays.equals(array, b.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /** Returns these bytes in hexadecimal, abbreviated after 32 bytes. */
  @Override
  public String toString() {
    return array.length <= 32 ? hex() : slice(0, 32).hex() + "…(" + array.length + " bytes)";
  }
}
