package io.stillpoint.api.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operation on one entry within a {@link Batch}.
 *
 * @param table one of the batch's tables
 * @param value the new value for a put; otherwise null
 * @param wantOld whether to return the previous entry in {@link CommitOutcome.Applied#old}
 * @param owner for a change in a {@linkplain Spaces#isDerived derived space}, the key of the entry
 *     that it derives from: an item of the same table, or another entry that the batch changes.
 *     Defaults to {@code key}. A backend may lock the owner instead of the derived entry, so all
 *     changes to one derived entry must name the same owner. Only a delete that expects a write ID
 *     may name another: it never removes a newer version, but may succeed beside that entry's other
 *     deletes. A check in another space may also name an owner, if only batches that change the
 *     owner put the checked entry. A backend may then ignore a concurrent delete of that entry
 */
public record Change(
    TableId table,
    int space,
    EntryKey key,
    Expectation expectation,
    Kind kind,
    @Nullable Bytes value,
    boolean wantOld,
    EntryKey owner) {
  /** The type of operation. */
  public enum Kind {
    /** Inserts or replaces the entry. */
    PUT,
    /** Removes the entry if it exists. */
    DELETE,
    /**
     * Checks the expectation without writing. It must still hold when the batch commits, so a check
     * conflicts with concurrent writes of its key, whether the entry is present or absent.
     */
    CHECK
  }

  public Change {
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(expectation, "expectation");
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(owner, "owner");
    if ((value != null) != (kind == Kind.PUT)) {
      throw new IllegalArgumentException("a value is required for PUT and forbidden otherwise");
    }
  }

  /** Creates a change whose owner has the same key. */
  public Change(
      TableId table,
      int space,
      EntryKey key,
      Expectation expectation,
      Kind kind,
      @Nullable Bytes value,
      boolean wantOld) {
    this(table, space, key, expectation, kind, value, wantOld, key);
  }

  public static Change put(
      TableId table, int space, EntryKey key, Expectation expectation, Bytes value) {
    return new Change(table, space, key, expectation, Kind.PUT, value, false);
  }

  public static Change delete(TableId table, int space, EntryKey key, Expectation expectation) {
    return new Change(table, space, key, expectation, Kind.DELETE, null, false);
  }

  public static Change check(TableId table, int space, EntryKey key, Expectation expectation) {
    return new Change(table, space, key, expectation, Kind.CHECK, null, false);
  }

  /** Returns the size of the key and value in bytes. */
  public long bytes() {
    long keyBytes = (long) key.partition().length() + key.sort().length();
    return value == null ? keyBytes : keyBytes + value.length();
  }

  /** Returns a copy that requests the previous entry. */
  public Change wantingOld() {
    return new Change(table, space, key, expectation, kind, value, true, owner);
  }

  /** Returns a copy with the given {@link #owner}. */
  public Change ownedBy(EntryKey newOwner) {
    return new Change(table, space, key, expectation, kind, value, wantOld, newOwner);
  }
}
