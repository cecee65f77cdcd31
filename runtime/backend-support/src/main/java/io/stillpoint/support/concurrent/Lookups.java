package io.stillpoint.support.concurrent;

import java.util.Map;

/** Reads maps that were built to have an entry for each key that is asked for. */
public final class Lookups {
  private Lookups() {}

  /**
   * Returns the value of a key.
   *
   * @throws IllegalStateException if there is none, which is a defect. The message names only the
   *     key's type, because a key may be a client's data
   */
  public static <K, V> V require(Map<K, V> map, K key) {
    V value = map.get(key);
    if (value == null) {
      throw new IllegalStateException(
          "nothing was prepared for this " + key.getClass().getSimpleName());
    }
    return value;
  }
}
