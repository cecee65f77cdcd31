package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;

/** Selects how much of each value a range read returns. */
public enum Fetch {
  /** An empty value. */
  KEYS,
  /** At most the first {@link EntryHeader#LENGTH} bytes. */
  HEADERS,
  /** The whole value. */
  VALUES;

  /** Returns the selected part of a value. */
  public Bytes of(Bytes value) {
    return switch (this) {
      case KEYS -> Bytes.EMPTY;
      case HEADERS -> value.slice(0, Math.min(value.length(), EntryHeader.LENGTH));
      case VALUES -> value;
    };
  }
}
