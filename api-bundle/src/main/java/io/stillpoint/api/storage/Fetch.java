package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;

/** How much of each entry's value a range returns. */
public enum Fetch {
  /** Nothing: {@link Entry#value} is empty. */
  KEYS,
  /** The first {@link io.stillpoint.api.storage.EntryHeader#LENGTH} bytes, or all if shorter. */
  HEADERS,
  /** All. */
  VALUES;

  /** What it returns of a whole value. */
  public Bytes of(Bytes value) {
    return switch (this) {
      case KEYS -> Bytes.EMPTY;
      case HEADERS -> value.slice(0, Math.min(value.length(), EntryHeader.LENGTH));
      case VALUES -> value;
    };
  }
}
