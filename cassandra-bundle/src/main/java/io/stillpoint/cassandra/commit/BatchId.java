package io.stillpoint.cassandra.commit;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.layout.BlobReader;
import io.stillpoint.cassandra.layout.BlobWriter;
import java.util.UUID;

/**
 * Identifies one attempt to commit a batch. It is the value of the attempt's locks and is never
 * reused.
 */
record BatchId(UUID server, long epoch, long sequence) {
  Bytes encode() {
    return new BlobWriter()
        .number(server.getMostSignificantBits())
        .number(server.getLeastSignificantBits())
        .number(epoch)
        .number(sequence)
        .finish();
  }

  static BatchId decode(Bytes lock) {
    BlobReader in = new BlobReader(lock);
    return new BatchId(new UUID(in.number(), in.number()), in.number(), in.number());
  }
}
