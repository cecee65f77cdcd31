package io.stillpoint.format.entry;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.WriteId;
import java.nio.ByteBuffer;

/**
 * Identifies a change record that awaits sequencing. Keys sort by time, and the records of a batch
 * are adjacent.
 *
 * @param batch a write ID from {@link WriteTimes}
 * @param position 0 to count - 1
 * @param count the number of records that the batch has for this table, at most 100
 */
public record OutboxKey(WriteId batch, int position, int count) {
  /** The partition that holds a table's whole outbox. */
  public static final Bytes PARTITION = Bytes.utf8("outbox");

  /** Returns the writer's timestamp in epoch microseconds. */
  public long time() {
    return WriteTimes.timeOf(batch);
  }

  /** Returns the sort keys of the records whose timestamp is at least {@code time}. */
  public static SortRange since(long time) {
    return new SortRange(Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(time).array()), null);
  }

  public EntryKey encode() {
    ByteBuffer sort = ByteBuffer.allocate(WriteId.LENGTH + 2 * Short.BYTES);
    sort.putLong(batch.low())
        .putLong(batch.high())
        .putShort((short) position)
        .putShort((short) count);
    return new EntryKey(PARTITION, Bytes.wrap(sort.array()));
  }

  public static OutboxKey of(Entry entry) {
    ByteBuffer sort = ByteBuffer.wrap(entry.key().sort().array());
    long low = sort.getLong();
    return new OutboxKey(new WriteId(sort.getLong(), low), sort.getShort(), sort.getShort());
  }
}
