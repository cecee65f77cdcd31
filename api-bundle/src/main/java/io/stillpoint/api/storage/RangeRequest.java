package io.stillpoint.api.storage;

import java.util.Objects;

/**
 * A request for one page of a range.
 *
 * @param maxEntries at least 1
 * @param maxBytes at least 1; counts keys and the fetched part of values. The last entry may exceed
 *     it
 * @param consistent whether the read must see every commit acknowledged before it started
 */
public record RangeRequest(
    TableRevision table,
    int space,
    KeyRange range,
    int maxEntries,
    long maxBytes,
    Fetch fetch,
    boolean consistent) {
  public RangeRequest {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(range, "range");
    Objects.requireNonNull(fetch, "fetch");
    if (maxEntries < 1 || maxBytes < 1) {
      throw new IllegalArgumentException("maxEntries and maxBytes must be at least 1");
    }
  }
}
