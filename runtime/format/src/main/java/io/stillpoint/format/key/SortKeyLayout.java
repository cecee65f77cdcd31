package io.stillpoint.format.key;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.SortRange;
import java.util.Objects;

/**
 * Translates a Query's sort key condition into a {@link SortRange}. Tables and indexes lay out
 * their sort keys differently, so each has a constant. All operands are encoded by {@link
 * KeyCodec}.
 */
public enum SortKeyLayout {
  /** The sort key is the encoded value alone. */
  TABLE {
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
  /**
   * The sort key is the terminated value followed by a digest, so one value spans a range of keys.
   */
  INDEX {
    @Override
    Bytes first(Bytes value) {
      return EntryKey.terminated(value);
    }

    @Override
    Bytes after(Bytes value) {
      return Objects.requireNonNull(EntryKey.terminated(value).prefixEnd());
    }

    @Override
    Bytes prefix(Bytes value) {
      // The escaped value without its two-byte terminator.
      Bytes terminated = EntryKey.terminated(value);
      return terminated.slice(0, terminated.length() - 2);
    }
  };

  /** Returns the inclusive lower bound of the sort keys with this value. */
  abstract Bytes first(Bytes value);

  /** Returns the exclusive upper bound of the sort keys with this value, never null. */
  abstract Bytes after(Bytes value);

  /** Returns the prefix shared by the sort keys of all values that begin with this value. */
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

  /** Includes both bounds. The range is empty if {@code low} is greater than {@code high}. */
  public SortRange between(Bytes low, Bytes high) {
    return new SortRange(first(low), after(high));
  }

  public SortRange beginsWith(Bytes value) {
    Bytes prefix = prefix(value);
    return new SortRange(prefix, prefix.prefixEnd());
  }

  /**
   * Converts a range over one attribute of a sort key to a range over the whole key.
   *
   * @param prefix the {@link KeyCodec#terminated} values of the preceding attributes; may be empty
   */
  public static SortRange within(Bytes prefix, SortRange range) {
    if (prefix.length() == 0) {
      return range;
    }
    return new SortRange(
        prefix.concat(range.from()),
        range.to() == null ? prefix.prefixEnd() : prefix.concat(range.to()));
  }
}
