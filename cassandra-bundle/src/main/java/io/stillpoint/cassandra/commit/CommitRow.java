package io.stillpoint.cassandra.commit;

import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.RowKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A server's record of its decisions.
 *
 * @param epoch only batches of this epoch can still commit. Any server may raise it
 * @param version increases whenever the owner writes the row, at least once a second
 * @param batches the committed batches that may be unfinished, with their locked rows. Only the
 *     owner changes them
 */
record CommitRow(UUID server, long epoch, long version, Map<BatchId, List<RowKey>> batches) {
  /** Encodes one element of {@link #batches}. */
  static Bytes encode(BatchId batch, List<RowKey> rows) {
    return new BlobWriter().bytes(batch.encode()).list(rows, RowKey::write).finish();
  }

  /** Decodes a row, or returns null for null. */
  static @Nullable CommitRow of(Row row) {
    if (row == null) {
      return null;
    }
    Map<BatchId, List<RowKey>> batches = new HashMap<>();
    Bytes list = Cql.blob(row, 3);
    if (list != null) {
      for (Bytes batch : new BlobReader(list).list(BlobReader::bytes)) {
        BlobReader in = new BlobReader(batch);
        batches.put(BatchId.decode(in.bytes()), in.list(RowKey::read));
      }
    }
    return new CommitRow(row.getUuid(0), row.getLong(1), row.getLong(2), batches);
  }
}
