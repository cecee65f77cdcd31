package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import io.stillpoint.cassandra.layout.RowKey;

/**
 * Lists a {@linkplain DirectWrites direct write} in a commit row, so that any server can revoke it.
 *
 * @param row one of the written rows, which all are in one partition
 * @param receiptKey the key under which the write leaves its receipt in that partition
 */
record Announcement(BatchId attempt, RowKey row, Bytes receiptKey) {
  /** Encodes an element of {@link CommitRow#encodeList}. */
  Bytes encode() {
    BlobWriter out = new BlobWriter().flag(true).bytes(attempt.encode());
    row.write(out);
    return out.bytes(receiptKey).finish();
  }

  /** Reads what follows an element's flag. */
  static Announcement read(BlobReader in) {
    return new Announcement(BatchId.decode(in.bytes()), RowKey.read(in), in.bytes());
  }
}
