package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One optimistic attempt at a call. It remembers what it has read and collects its writes, which
 * become one batch that expects all those values unchanged. It reads its own writes, except in a
 * scan. Methods block, and may throw {@link Conflict}. Not thread-safe.
 */
final class Transaction {
  /** Where a transaction reads. */
  interface Source {
    /** Has no values, like a store that has not been created. */
    Source EMPTY =
        new Source() {
          @Override
          public Map<Key, Stored> read(List<Key> keys, Deadline deadline) {
            return Map.of();
          }

          @Override
          public List<Stored> scan(Key first, int limit, Deadline deadline) {
            return List.of();
          }
        };

    /** Returns the values that exist, each as of its own instant. */
    Map<Key, Stored> read(List<Key> keys, Deadline deadline);

    /** Returns up to {@code limit} values of a partition in order, beginning at a key. */
    List<Stored> scan(Key first, int limit, Deadline deadline);
  }

  private final Source source;
  private final Header header;
  private final Deadline deadline;

  /** In both maps, an empty value stands for an absent entry. */
  private final Map<Key, Optional<Stored>> reads = new LinkedHashMap<>();

  private final Map<Key, Optional<Bytes>> writes = new LinkedHashMap<>();

  Transaction(Source source, Header header, Deadline deadline) {
    this.source = source;
    this.header = header;
    this.deadline = deadline;
  }

  Header header() {
    return header;
  }

  /** Reads several values at once, so that {@link #get} finds them. */
  void prefetch(List<Key> keys) {
    List<Key> unread =
        keys.stream().filter(key -> !reads.containsKey(key) && !writes.containsKey(key)).toList();
    Map<Key, Stored> found = source.read(unread, deadline);
    unread.forEach(key -> reads.put(key, Optional.ofNullable(found.get(key))));
  }

  /** Returns a value. The transaction commits only if it is unchanged, or still absent. */
  Optional<Bytes> get(Key key) {
    prefetch(List.of(key));
    return writes.getOrDefault(key, reads.getOrDefault(key, Optional.empty()).map(Stored::value));
  }

  /** Returns a value to which another value of this transaction refers. */
  Bytes require(Key key) {
    Optional<Bytes> value = get(key);
    if (value.isEmpty()) {
      requireUnchangedReads();
      throw Decoder.damaged();
    }
    return value.get();
  }

  /** Returns the values that exist. The transaction does not depend on them. */
  Map<Key, Bytes> peek(List<Key> keys) {
    Map<Key, Stored> stored = source.read(keys, deadline);
    Map<Key, Bytes> values = new HashMap<>();
    for (Key key : keys) {
      writes
          .getOrDefault(key, Optional.ofNullable(stored.get(key)).map(Stored::value))
          .ifPresent(value -> values.put(key, value));
    }
    return values;
  }

  Optional<Bytes> peek(Key key) {
    return Optional.ofNullable(peek(List.of(key)).get(key));
  }

  /** Scans a partition. The transaction depends only on the values passed to {@link #expect}. */
  List<Stored> scan(Key first, int limit) {
    return source.scan(first, limit, deadline);
  }

  void expect(Stored scanned) {
    reads.put(scanned.key(), Optional.of(scanned));
  }

  void put(Key key, Bytes value) {
    writes.put(key, Optional.of(value));
  }

  void delete(Key key) {
    writes.put(key, Optional.empty());
  }

  /** Returns the values that were put and not deleted again. */
  Map<Key, Bytes> written() {
    Map<Key, Bytes> values = new HashMap<>();
    writes.forEach((key, value) -> value.ifPresent(bytes -> values.put(key, bytes)));
    return values;
  }

  /** Commits the writes. If there are none, confirms that the reads were true at one instant. */
  void commit(View view) {
    if (!writes.isEmpty()) {
      Stream<Key> keys = Stream.concat(writes.keySet().stream(), reads.keySet().stream());
      view.commit(
          keys.distinct().map(key -> toChange(view.table().table(), key)).toList(), deadline);
    } else if (reads.size() > 1) {
      requireUnchangedReads();
    }
  }

  private Change toChange(TableId table, Key key) {
    EntryKey entry = key.toEntryKey(header);
    Expectation expected = expectation(key);
    if (!writes.containsKey(key)) {
      return Change.check(table, Spaces.ITEMS, entry, expected);
    }
    Optional<Bytes> written = writes.getOrDefault(key, Optional.empty());
    return written.isEmpty()
        ? Change.delete(table, Spaces.ITEMS, entry, expected)
        : Change.put(
            table, Spaces.ITEMS, entry, expected, Stored.toEntryValue(entry, written.get()));
  }

  /** Expects an entry as it was read. One that was only written may be in any state. */
  private Expectation expectation(Key key) {
    if (!reads.containsKey(key)) {
      return Expectation.any();
    }
    Optional<Stored> read = reads.getOrDefault(key, Optional.empty());
    return read.map(Stored::writeId).map(Expectation::writtenBy).orElse(Expectation.absent());
  }

  private void requireUnchangedReads() {
    Map<Key, Stored> now = source.read(List.copyOf(reads.keySet()), deadline);
    reads.forEach((key, before) -> {
      if (!before.equals(Optional.ofNullable(now.get(key)))) {
        throw new Conflict();
      }
    });
  }
}
