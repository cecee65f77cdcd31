package io.stillpoint.tck.history.check;

import io.stillpoint.tck.history.Entry;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Operation.Read;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds a handwritten history. Times are in milliseconds. */
final class HistoryBuilder {
  static final Key K = new Key("t", "S:k", "");
  static final Key K2 = new Key("t", "S:k2", "");
  static final Outcome DISCONNECTED = new Outcome.Unknown("connection lost");
  static final Outcome BUSY = new Outcome.NotApplied("503");

  private final List<Entry> entries = new ArrayList<>();

  HistoryBuilder op(long from, long to, Operation operation, Outcome outcome) {
    entries.add(
        new Entry(
            "p", entries.size() + 1L, 1, operation, from * 1_000_000, to * 1_000_000, outcome));
    return this;
  }

  HistoryBuilder put(long from, long to, String value) {
    return op(from, to, Write.put(K, Image.v(value)), Outcome.DONE);
  }

  HistoryBuilder delete(long from, long to) {
    return op(from, to, Write.delete(K), Outcome.DONE);
  }

  HistoryBuilder get(long from, long to, Image seen) {
    return op(from, to, Read.get(K), Outcome.ok(seen));
  }

  HistoryBuilder get(long from, long to, String value) {
    return get(from, to, Image.v(value));
  }

  /** Appends an {@code ADD n 1} update that returned the given sum. */
  HistoryBuilder add(long from, long to, long sum) {
    return op(from, to, Write.add(K, "n", 1), Outcome.ok(count(sum)));
  }

  static Image count(long n) {
    return Image.of(Map.of("n", "N:" + n));
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }

  Report check() {
    return new HistoryChecker().check(entries);
  }
}
