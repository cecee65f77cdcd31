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
 */
record CommitRow(
    UUID server,
    long epoch,
    long version,
    Map<BatchId, List<RowKey>> batches,
    Map<BatchId, Announcement> announced) {
  /** Returns the attempts that are committed or announced. */
  Set<BatchId> listed() {
    Set<BatchId> listed = new HashSet<>(batches.keySet());
    listed.addAll(announced.keySet());
    return listed;
  }

  /** Encodes one element of {@link #batches}. */
  static Bytes encode(BatchId batch, List<RowKey> rows) {
    return new BlobWriter().flag(false).bytes(batch.encode()).list(rows, RowKey::write).finish();
  }

  /** Encodes the list. Each element begins with a flag that is true for an announcement. */
  static Bytes encodeList(List<Bytes> elements) {
    return new BlobWriter().list(elements, (element, out) -> out.bytes(element)).finish();
  }

  /** Decodes a row, or returns null for null. */
  static @Nullable CommitRow of(Row row) {
    if (row == null) {
      return null;
    }
    Map<BatchId, List<RowKey>> batches = new HashMap<>();
    Map<BatchId, Announcement> announced = new HashMap<>();
    Bytes blob = Cql.blob(row, 3);
    if (blob != null) {
      BlobReader list = new BlobReader(blob);
      for (Bytes element : list.list(BlobReader::bytes)) {
        BlobReader in = new BlobReader(element);
        boolean isAnnouncement = in.flag();
        if (isAnnouncement) {
          Announcement announcement = Announcement.read(in);
          announced.put(announcement.attempt(), announcement);
        } else {
          batches.put(BatchId.decode(in.bytes()), in.list(RowKey::read));
        }
      }
    }
    return new CommitRow(row.getUuid(0), row.getLong(1), row.getLong(2), batches, announced);
  }
}
