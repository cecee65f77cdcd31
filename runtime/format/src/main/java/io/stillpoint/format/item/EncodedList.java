package io.stillpoint.format.item;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/**
 * The elements of a large list or set, which stay in their validated JSON and are decoded on each
 * access. Immutable and thread-safe.
 */
final class EncodedList<T> extends AbstractList<T> implements RandomAccess {
  private final int[] offsets;
  private final IntFunction<T> decoder;

  /** Takes ownership of the elements' offsets, which the decoder turns into elements. */
  EncodedList(int[] offsets, IntFunction<T> decoder) {
    this.offsets = offsets;
    this.decoder = decoder;
  }

  /** Like {@link List#copyOf}, but leaves an encoded list encoded. */
  static <T> List<T> immutable(List<T> elements) {
    return elements instanceof EncodedList ? elements : List.copyOf(elements);
  }

  @Override
  public T get(int index) {
    return decoder.apply(offsets[index]);
  }

  @Override
  public int size() {
    return offsets.length;
  }
}
