package io.stillpoint.tck.model;

import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Contracts;

/** The sizes of data at which each guarantee is tried. Backends often have a code path for each. */
public enum Shape {
  /** Keys that are neighbors or prefixes of each other in common encodings. */
  SMALL(40, 20),
  /** Keys of the greatest length, which differ only at the end. */
  LONG_KEYS(24, 20),
  /** More entries than a transaction has items, each larger than a database page. */
  MEDIUM(130, 9_000),
  /** Items of the greatest size. */
  LARGE_VALUES(8, 410_000),
  /** Items of the greatest size, in whose JSON every character needs an escape. */
  HUGE_VALUES(4, 2_460_000),
  /** As many entries as the largest batch. A slow backend and a busy run get fewer. */
  MANY_ENTRIES(6_000, 20);

  private final int entries;
  private final int valueBytes;

  Shape(int entries, int valueBytes) {
    this.entries = entries;
    this.valueBytes = valueBytes;
  }

  int entries(BackendUnderTest backend) {
    if (this != MANY_ENTRIES) {
      return entries;
    }
    return backend.repetitions(Contracts.isBusy() ? entries / 4 : entries);
  }

  int valueBytes() {
    return valueBytes;
  }
}
