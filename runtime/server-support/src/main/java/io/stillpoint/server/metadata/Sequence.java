package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * A partition whose values are in the order in which they were appended. Any of them may be changed
 * or deleted through its key, which is never reused. No operation's cost depends on their number.
 */
record Sequence(Key.Kind kind, String name) {
  /** How many deleted values an append moves the start past. Above 1, so that it catches up. */
  private static final int SKIPS_PER_APPEND = 8;

  /**
   * The partition's bookkeeping.
   *
   * @param start no earlier position has a value. Scans begin here, because an LSM store would step
   *     over every deleted entry
   * @param end the next position
   */
  private record Bounds(long start, long end) {}

  /** Appends a value, which may depend on its position, and returns its key. */
  Key append(Transaction transaction, LongFunction<Bytes> value) {
    Bounds bounds = decode(transaction.get(boundsKey()));
    List<Key> oldest =
        LongStream.range(bounds.start(), bounds.end())
            .limit(SKIPS_PER_APPEND)
            .mapToObj(this::key)
            .toList();
    // Not a scan, which may omit a value whose commit has not been acknowledged yet.
    Set<Key> present = transaction.peek(oldest).keySet();
    long start = bounds.start() + oldest.stream().takeWhile(key -> !present.contains(key)).count();
    transaction.put(boundsKey(), new Encoder().number(start).number(bounds.end() + 1).finish());
    transaction.put(key(bounds.end()), value.apply(bounds.end()));
    return key(bounds.end());
  }

  /** Returns up to {@code limit} of the oldest values. The transaction does not depend on them. */
  List<Stored> oldest(Transaction transaction, int limit) {
    Bounds bounds = decode(transaction.peek(boundsKey()));
    return bounds.start() == bounds.end()
        ? List.of()
        : transaction.scan(key(bounds.start()), limit);
  }

  /** Continues {@link #oldest}. */
  List<Stored> after(Transaction transaction, Key last, int limit) {
    return transaction.scan(new Key(kind, name, last.sort().next()), limit);
  }

  Key key(long position) {
    return new Key(kind, name, new Encoder().number(position).finish());
  }

  private Key boundsKey() {
    return new Key(kind, name);
  }

  private static Bounds decode(Optional<Bytes> stored) {
    return stored
        .map(Decoder::new)
        .map(in -> new Bounds(in.number(), in.number()))
        .orElse(new Bounds(0, 0));
  }
}
