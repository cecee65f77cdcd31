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
  /**
   * A format number that servers from before direct writes reject. They cannot revoke, so they must
   * neither complete a fence nor retire the commit row.
   */
  private static final Bytes FORMAT = Bytes.wrap(new byte[] {2});

  /** Returns whether an element of a commit row's list is an announcement. */
  static boolean matches(Bytes element) {
    return element.startsWith(FORMAT);
  }

  Bytes encode() {
    BlobWriter out = new BlobWriter().bytes(attempt.encode());
    row.write(out);
    return FORMAT.concat(out.bytes(receiptKey).finish());
  }

  static Announcement decode(Bytes element) {
    BlobReader in = new BlobReader(element.slice(FORMAT.length(), element.length()));
    return new Announcement(BatchId.decode(in.bytes()), RowKey.read(in), in.bytes());
  }
}
