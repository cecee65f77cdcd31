package io.stillpoint.format.key;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.SortRange;

/** How a range component is laid out in the sort part. */
public enum SortKeyLayout {
  /** The component alone, as in ITEMS. */
  BARE {
    @Override
    Bytes first(Bytes value) {
      return value;
    }

    @Override
    Bytes after(Bytes value) {
      return value.next();
    }

    @Override
    Bytes prefix(Bytes value) {
      return value;
    }
  },
  /** The component terminated, a digest after it, as in index spaces. */
  FOLLOWED {
    @Override
    Bytes first(Bytes value) {
      return EntryKey.terminated(value);
    }

    @Override
    Bytes after(Bytes value) {
      return EntryKey.terminated(value).prefixEnd();
    }

    @Override
    Bytes prefix(Bytes value) {
      // The escaped value without its two-byte terminator.
      Bytes terminated = EntryKey.terminated(value);
      return terminated.slice(0, terminated.length() - 2);
    }
  };

  /** The least sort part with this value. */
  abstract Bytes first(Bytes value);

  /** The least sort part greater than all with this value; never null. */
  abstract Bytes after(Bytes value);

  /** What the sort parts of all values that begin with this one begin with. */
  abstract Bytes prefix(Bytes value);

  public SortRange equalTo(Bytes value) {
    return new SortRange(first(value), after(value));
  }

  public SortRange lessThan(Bytes value) {
    return new SortRange(Bytes.EMPTY, first(value));
  }

  public SortRange atMost(Bytes value) {
    return new SortRange(Bytes.EMPTY, after(value));
  }

  public SortRange greaterThan(Bytes value) {
    return new SortRange(after(value), null);
  }

  public SortRange atLeast(Bytes value) {
    return new SortRange(first(value), null);
  }

  /** Both bounds inclusive; empty if {@code low} is above {@code high}. */
  public SortRange between(Bytes low, Bytes high) {
    return new SortRange(first(low), after(high));
  }

  public SortRange beginsWith(Bytes value) {
    Bytes prefix = prefix(value);
    return new SortRange(prefix, prefix.prefixEnd());
  }
}
