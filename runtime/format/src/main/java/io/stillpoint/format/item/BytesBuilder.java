package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.nio.BufferOverflowException;
import java.util.Arrays;

/** A growable byte buffer. Unlike {@code ByteArrayOutputStream}, it is not synchronized. */
public final class BytesBuilder {
  private final int maxLength;
  private byte[] array;
  private int length;

  public BytesBuilder() {
    this(256);
  }

  /** Creates a buffer with at least the given initial capacity in bytes. */
  public BytesBuilder(int capacity) {
    this(Math.max(16, capacity), Integer.MAX_VALUE - 8);
  }

  /** Creates a buffer that throws {@link BufferOverflowException} beyond a length in bytes. */
  BytesBuilder(int capacity, int maxLength) {
    array = new byte[capacity];
    this.maxLength = maxLength;
  }

  public BytesBuilder append(int b) {
    ensureCapacity(1);
    array[length++] = (byte) b;
    return this;
  }

  public BytesBuilder append(byte[] bytes) {
    return append(bytes, 0, bytes.length);
  }

  public BytesBuilder append(byte[] bytes, int from, int count) {
    ensureCapacity(count);
    System.arraycopy(bytes, from, array, length, count);
    length += count;
    return this;
  }

  public BytesBuilder append(Bytes bytes) {
    return append(bytes.array());
  }

  /**
   * Appends ASCII text.
   *
   * @throws IllegalArgumentException if a character is not ASCII; the buffer's content is then
   *     undefined
   */
  public BytesBuilder appendAscii(String text) {
    int count = text.length();
    ensureCapacity(count);
    byte[] target = array;
    int position = length;
    for (int i = 0; i < count; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        throw new IllegalArgumentException("non-ASCII character at index " + i);
      }
      target[position++] = (byte) c;
    }
    length = position;
    return this;
  }

  /**
   * Appends text up to the first character that is not ASCII or that JSON must escape, and returns
   * the number appended.
   */
  int appendPlainPrefix(String text) {
    ensureCapacity(text.length());
    byte[] target = array;
    int start = length;
    int count = 0;
    for (; count < text.length(); count++) {
      char c = text.charAt(count);
      if (c < 0x20 || c >= 0x80 || c == '"' || c == '\\') {
        break;
      }
      target[start + count] = (byte) c;
    }
    length = start + count;
    return count;
  }

  public int length() {
    return length;
  }

  /** Discards everything after the first {@code newLength} bytes. */
  public void truncate(int newLength) {
    if (newLength < 0 || newLength > length) {
      throw new IndexOutOfBoundsException(newLength);
    }
    length = newLength;
  }

  /** Returns a copy of the content. The builder remains usable. */
  public Bytes toBytes() {
    return Bytes.wrap(Arrays.copyOf(array, length));
  }

  private void ensureCapacity(int additional) {
    int needed = Math.addExact(length, additional);
    if (needed > array.length) {
      if (needed > maxLength) {
        throw new BufferOverflowException();
      }
      int doubled = (int) Math.min(maxLength, 2L * array.length);
      array = Arrays.copyOf(array, Math.max(needed, doubled));
    }
  }
}
