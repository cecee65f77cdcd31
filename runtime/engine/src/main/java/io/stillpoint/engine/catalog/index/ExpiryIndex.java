package io.stillpoint.engine.catalog.index;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.model.StoredItem;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Defines when an item expires, and the entries of the hidden index that orders a table's items by
 * expiry time (Developer Guide, "Using time to live (TTL) in DynamoDB"). Times are epoch seconds.
 * See docs/internals/format.md for the layout.
 */
public final class ExpiryIndex {
  /**
   * Items are spread over this many partitions by a hash of their key. Part of the stored format.
   */
  public static final int SHARDS = 16;

  /** Five years. DynamoDB ignores older times, which are more likely to be mistakes. */
  public static final long MAX_AGE_SECONDS = Duration.ofDays(5 * 365 + 1).toSeconds();

  /** A time in the year 5138. Larger numbers, such as epoch milliseconds, need no entry. */
  private static final BigDecimal NEVER = BigDecimal.valueOf(100_000_000_000L);

  private static final int MIN_SIZE_BOUND = 16 * 1024;

  private ExpiryIndex() {}

  /** Returns whether an item, which is null if it does not exist, is due for deletion. */
  public static boolean isExpired(TimeToLive ttl, @Nullable StoredItem item, long now) {
    OptionalLong expiry = expiry(ttl, item);
    return expiry.isPresent()
        && expiry.getAsLong() <= now
        && expiry.getAsLong() >= now - MAX_AGE_SECONDS;
  }

  private static OptionalLong expiry(TimeToLive ttl, @Nullable StoredItem item) {
    return item != null
            && item.attribute(ttl.attribute()) instanceof AttributeValue.N time
            && time.value().signum() > 0
            && time.value().compareTo(NEVER) < 0
        ? OptionalLong.of(time.value().setScale(0, RoundingMode.CEILING).longValueExact())
        : OptionalLong.empty();
  }

  /** Returns a stored item's entry, or null if the item has no expiry time. */
  public static @Nullable Entry entry(TimeToLive ttl, Entry item) {
    return entry(ttl, item.key(), StoredItem.of(item), item.writeId());
  }

  /** Returns an item's entry, or null if the item is null or has no expiry time. */
  public static @Nullable Entry entry(
      TimeToLive ttl, EntryKey itemKey, @Nullable StoredItem item, WriteId writeId) {
    OptionalLong expiry = expiry(ttl, item);
    if (item == null || expiry.isEmpty()) {
      return null;
    }
    Bytes digest = KeyCodec.digest(itemKey);
    EntryKey key =
        new EntryKey(
            partition(digest.at(0) & (SHARDS - 1)), encode(expiry.getAsLong()).concat(digest));
    // The size is rounded up, so that most updates leave the entry as it is.
    int sizeBound = Math.max(MIN_SIZE_BOUND, 2 * Integer.highestOneBit((int) item.size()));
    ByteBuffer header = ByteBuffer.allocate(EntryHeader.LENGTH);
    EntryHeader.of(sizeBound, key.partition()).write(header);
    return new Entry(key, writeId, Bytes.wrap(header.array()).concat(itemKey.joined()));
  }

  /** Returns the time at which an entry's item expires. */
  public static long expiryOf(EntryKey entry) {
    return ByteBuffer.wrap(entry.sort().array()).getLong();
  }

  /** Returns the primary key of an entry's item. */
  public static EntryKey itemKey(Entry entry) {
    return EntryKey.split(entry.value().slice(EntryHeader.LENGTH, entry.value().length()));
  }

  /** Returns an upper bound on the DynamoDB size of an entry's item, in bytes. */
  public static int sizeBound(Entry entry) {
    return EntryHeader.read(entry.value()).size();
  }

  /** Selects the entries of a shard that expire at or after {@code from} and before {@code to}. */
  public static KeyRange.OfPartition range(int shard, long from, long to) {
    return new KeyRange.OfPartition(
        partition(shard), new SortRange(encode(from), encode(to)), false);
  }

  private static Bytes partition(int shard) {
    return Bytes.wrap(new byte[] {(byte) (shard + 1)});
  }

  private static Bytes encode(long time) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(Math.max(0, time)).array());
  }
}
