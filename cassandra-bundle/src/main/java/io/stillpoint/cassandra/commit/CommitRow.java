package io.stillpoint.cassandra.commit;

import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.RowKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A server's record of its decisions.
 *
 * @param epoch only batches of this epoch can still commit. Any server may raise it
 * @param version increases whenever the owner writes the row, at least once a second
 * @param batches the committed batches that may be unfinished, with their locked rows. Only the
 *     owner changes them
 * @param announced the direct writes that may be in flight. They are stored in one list with the
 *     batches
 * @param canRevoke false if the owner is from before direct writes
 */
record CommitRow(
    UUID server,
    long epoch,
    long version,
    Map<BatchId, List<RowKey>> batches,
    Map<BatchId, Announcement> announced,
    boolean canRevoke) {
  /** Returns the attempts that are committed or announced. */
  Set<BatchId> listed() {
    Set<BatchId> listed = new HashSet<>(batches.keySet());
    listed.addAll(announced.keySet());
    return listed;
  }

  /** Encodes one element of {@link #batches}. */
  static Bytes encode(BatchId batch, List<RowKey> rows) {
    return new BlobWriter().bytes(batch.encode()).list(rows, RowKey::write).finish();
  }

  /** Encodes the list, followed by {@link #canRevoke}, which earlier versions do not read. */
  static Bytes encodeList(List<Bytes> elements) {
    return new BlobWriter()
        .list(elements, (element, out) -> out.bytes(element))
        .flag(true)
        .finish();
  }

  /** Decodes a row, or returns null for null. */
  static @Nullable CommitRow of(Row row) {
    if (row == null) {
      return null;
    }
    Map<BatchId, List<RowKey>> batches = new HashMap<>();
    Map<BatchId, Announcement> announced = new HashMap<>();
    boolean canRevoke = false;
    Bytes blob = Cql.blob(row, 3);
    if (blob != null) {
      BlobReader list = new BlobReader(blob);
      for (Bytes element : list.list(BlobReader::bytes)) {
        if (Announcement.matches(element)) {
          Announcement announcement = Announcement.decode(element);
          announced.put(announcement.attempt(), announcement);
        } else {
          BlobReader in = new BlobReader(element);
          batches.put(BatchId.decode(in.bytes()), in.list(RowKey::read));
        }
      }
      canRevoke = list.hasMore() && list.flag();
    }
    return new CommitRow(
        row.getUuid(0), row.getLong(1), row.getLong(2), batches, announced, canRevoke);
  }
}
