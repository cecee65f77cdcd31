package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.WriteId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, lossy map of entries: a circular log with a direct-mapped index. A new record
 * overwrites the oldest ones, and displaces any key with the same index slot. Records are bytes in
 * a few long-lived arrays, so replacing them leaves no work for the garbage collector. Not
 * thread-safe.
 *
 * <p>A record holds the key's length, the key, the value's length, the write ID and the value.
 */
final class EntryRing {
  /** An entry's key, with its serialized form and a non-negative hash. */
  record CacheKey(EntryKey entryKey, Bytes bytes, int hash) {
    static CacheKey of(long tableNumber, EntryKey key) {
      byte[] partition = key.partition().array();
      byte[] sort = key.sort().array();
      ByteBuffer bytes =
          ByteBuffer.allocate(Long.BYTES + Integer.BYTES + partition.length + sort.length);
      bytes.putLong(tableNumber).putInt(partition.length).put(partition).put(sort);
      CRC32C hash = new CRC32C();
      hash.update(bytes.array());
      return new CacheKey(key, Bytes.wrap(bytes.array()), (int) (hash.getValue() >>> 1));
    }
  }

  /** The unit of allocation. A record never spans two segments. */
  private static final int SEGMENT_BYTES = 128 << 10;

  private static final int SLOTS_PER_SEGMENT = 2048;
  private static final int MAX_RECORD_BYTES = 16 << 10;
  private static final int RECORD_OVERHEAD = 2 * Integer.BYTES + WriteId.LENGTH;

  /** Always counts as overwritten, because the head starts more than a full ring beyond it. */
  private static final long NO_RECORD = 0;

  private final ByteBuffer[] segments;
  private final long capacity;

  /** The log position of each slot's record, or {@link #NO_RECORD}. */
  private final long[] slots;

  /** The log position of the next record. It only grows. */
  private long head;

  /** Creates a ring that allocates up to about this many bytes for records as it fills. */
  EntryRing(long bytes) {
    segments = new ByteBuffer[(int) Math.max(1, bytes / SEGMENT_BYTES)];
    capacity = (long) segments.length * SEGMENT_BYTES;
    // An odd size makes every bit of the hash count.
    slots = new long[segments.length * SLOTS_PER_SEGMENT - 1];
    head = 2 * capacity;
  }

  /** Returns a copy of the entry, or null if the ring does not hold it. */
  @Nullable Entry get(CacheKey key) {
    ByteBuffer record = find(key);
    if (record == null) {
      return null;
    }
    byte[] value = new byte[record.getInt()];
    WriteId writeId = new WriteId(record.getLong(), record.getLong());
    record.get(value);
    return new Entry(key.entryKey(), writeId, Bytes.wrap(value));
  }

  boolean contains(CacheKey key) {
    return find(key) != null;
  }

  /** Stores an entry. If it is null or too large, removes the key instead. */
  void put(CacheKey key, @Nullable Entry entry) {
    ByteBuffer record = find(key);
    if (entry == null || recordBytes(key, entry) > MAX_RECORD_BYTES) {
      if (record != null) {
        slots[key.hash() % slots.length] = NO_RECORD;
      }
      return;
    }
    // Overwrite the record in place if its value is at least as long as the new one.
    if (record == null || record.getInt(record.position()) < entry.value().length()) {
      record = append(key, recordBytes(key, entry));
    }
    record.putInt(entry.value().length());
    record.putLong(entry.writeId().high()).putLong(entry.writeId().low());
    record.put(entry.value().array());
  }

  private static int recordBytes(CacheKey key, Entry entry) {
    return RECORD_OVERHEAD + key.bytes().length() + entry.value().length();
  }

  /** Starts a record, and returns its segment positioned after the key. */
  private ByteBuffer append(CacheKey key, int length) {
    long free = SEGMENT_BYTES - head % SEGMENT_BYTES;
    long position = length > free ? head + free : head;
    head = position + length;
    slots[key.hash() % slots.length] = position;
    return seek(position).putInt(key.bytes().length()).put(key.bytes().array());
  }

  /** Returns the segment with the key's record, positioned after the key, or null. */
  private @Nullable ByteBuffer find(CacheKey key) {
    long position = slots[key.hash() % slots.length];
    // The head overwrites a record once it has gone around the ring.
    if (head - position > capacity) {
      return null;
    }
    ByteBuffer record = seek(position);
    int keyLength = record.getInt();
    int start = record.arrayOffset() + record.position();
    byte[] wanted = key.bytes().array();
    return Arrays.equals(record.array(), start, start + keyLength, wanted, 0, wanted.length)
        ? record.position(record.position() + keyLength)
        : null;
  }

  private ByteBuffer seek(long position) {
    int index = (int) (position % capacity / SEGMENT_BYTES);
    if (segments[index] == null) {
      segments[index] = ByteBuffer.allocate(SEGMENT_BYTES);
    }
    return segments[index].position((int) (position % SEGMENT_BYTES));
  }
}
