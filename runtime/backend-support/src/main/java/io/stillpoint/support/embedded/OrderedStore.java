package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An embedded key-value store, such as RocksDB, whose keys are ordered as unsigned bytes. Keys and
 * values are never empty. The adapter owns all of the store's keys.
 *
 * <p>Every method may block. Several threads call {@link #write} and {@link #snapshot} at once, but
 * concurrent writes never have a key in common. The adapter closes each snapshot and then the store
 * exactly once, after their last call has returned, so native handles need no guard.
 */
public interface OrderedStore {
  /**
   * A change of one key.
   *
   * @param value null to delete the key, which may be absent
   */
  record Write(Bytes key, @Nullable Bytes value) {}

  /**
   * Applies all writes, in order and at one instant. A crash must leave all of them or none. A
   * durable store returns only when they would survive a power loss, and shows them to no snapshot
   * before then.
   *
   * @param writes at least one
   * @throws Exception if the writes may not have been applied. The adapter then makes no further
   *     call except to close the store, and opens a durable store again.
   */
  void write(List<Write> writes) throws Exception;

  /**
   * Returns the store's content as of now, including every write that has returned. Each read and
   * commit takes a snapshot, so that must be cheap. The snapshot of an export stays open for hours.
   */
  Snapshot snapshot() throws Exception;

  /** Releases the store's files, threads and memory. */
  void close() throws Exception;

  /**
   * The store's content at one instant. Calls never overlap, but may come from different threads. A
   * failed read must throw: it never means an absent key or the end of a range.
   */
  interface Snapshot {
    /** Returns a key's value, or null if the key is absent. */
    @Nullable Bytes get(Bytes key) throws Exception;

    /**
     * Passes the keys of a range and their values to a visitor, until it returns false. The visitor
     * may keep its arguments, and may throw.
     *
     * @param from the inclusive lower bound, in either direction
     * @param to the exclusive upper bound, which is greater than {@code from}
     * @param backwards whether to start with the greatest key
     */
    void range(Bytes from, Bytes to, boolean backwards, BiPredicate<Bytes, Bytes> visitor)
        throws Exception;

    /** Releases the snapshot. */
    void close();
  }
}
