package io.stillpoint.cassandra.storage;

import io.stillpoint.cassandra.layout.StoredRow;
import java.util.Comparator;
import java.util.List;

/** Merges the rows of several CQL partitions by key. */
record MergedRows(List<RowScanner> scanners, boolean backwards) implements RowSource {
  @Override
  public StoredRow next(int wanted) {
    scanners.forEach(scanner -> scanner.prefetch(wanted));
    Comparator<RowScanner> order =
        Comparator.comparing(scanner -> scanner.peek(wanted).key().key());
    return scanners.stream()
        .filter(scanner -> scanner.peek(wanted) != null)
        .min(backwards ? order.reversed() : order)
        .map(scanner -> scanner.next(wanted))
        .orElse(null);
  }

  @Override
  public boolean mayHaveMore() {
    return scanners.stream().anyMatch(RowScanner::mayHaveMore);
  }
}
