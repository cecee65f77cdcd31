package io.stillpoint.cassandra.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.layout.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the rows of several CQL partitions by key. */
record MergedRows(List<RowScanner> scanners, boolean backwards) implements RowSource {
  @Override
  public @Nullable StoredRow next(int wanted) {
    scanners.forEach(scanner -> scanner.prefetch(wanted));
    record Head(RowScanner scanner, Bytes key) {}
    List<Head> heads = new ArrayList<>();
    for (RowScanner scanner : scanners) {
      StoredRow row = scanner.peek(wanted);
      if (row != null) {
        heads.add(new Head(scanner, row.key().key()));
      }
    }
    Comparator<Head> order = Comparator.comparing(Head::key);
    return heads.stream()
        .min(backwards ? order.reversed() : order)
        .map(head -> head.scanner().next(wanted))
        .orElse(null);
  }

  @Override
  public boolean mayHaveMore() {
    return scanners.stream().anyMatch(RowScanner::mayHaveMore);
  }
}
