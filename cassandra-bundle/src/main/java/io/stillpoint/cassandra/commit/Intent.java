package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.RowKey;
import java.util.List;

/**
 * Describes what a batch does to one locked row. It is stored with the lock, so that any server can
 * finish the batch.
 *
 * @param cell the {@linkplain StoredRow#encode encoded} entry for a put; otherwise empty
 * @param derived the writes to rows that this row's lock protects
 */
public record Intent(RowKey row, Change.Kind kind, Bytes cell, List<DerivedWrite> derived) {
  /** Returns an intent that only holds the lock. */
  public static Intent check(RowKey row) {
    return new Intent(row, Change.Kind.CHECK, Bytes.EMPTY, List.of());
  }

  long bytes() {
    return (long) row.key().length()
        + cell.length()
        + derived.stream()
            .mapToLong(write -> (long) write.row().key().length() + write.cell().length())
            .sum();
  }

  Bytes encode() {
    return new BlobWriter()
        .text(kind.name())
        .bytes(cell)
        .list(derived, DerivedWrite::write)
        .finish();
  }

  static Intent decode(RowKey row, Bytes blob) {
    BlobReader in = new BlobReader(blob);
    return new Intent(row, Change.Kind.valueOf(in.text()), in.bytes(), in.list(DerivedWrite::read));
  }
}
