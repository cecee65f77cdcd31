package io.stillpoint.engine.dynamodb.capacity;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many of DynamoDB's physical partitions a page of a scan passes through. DynamoDB
 * charges at least one block for each, so a consistent scan of an empty on-demand table costs four
 * units.
 *
 * <p>Stillpoint scans in another order than DynamoDB. Therefore only the first page pays for the
 * partitions before its last key, and only the last page for those after its start key. That is
 * exact if the items have one partition key, and never adds more than six blocks to a scan.
 */
final class ScannedPartitions {
  /** A new on-demand table has four partitions, and a small provisioned table has one. */
  private static final int ON_DEMAND = 4;

  /**
   * DynamoDB orders ties by the MD5 hash of this text and the key. We infer that its partitions
   * divide the same hashes.
   */
  private static final Bytes SALT = Bytes.utf8("Outliers");

  private ScannedPartitions() {}

  /**
   * Returns the number of partitions that a page passes through, apart from that of its items.
   *
   * @param startKey null for the first page
   * @param segment null unless the scan is parallel
   */
  static int passed(
      @Nullable Map<String, AttributeValue> startKey,
      ItemPage page,
      KeyRange.@Nullable Segment segment) {
    if (!page.table().billingMode().equals(TableDefinition.PAY_PER_REQUEST)
        || (startKey != null && page.lastKey() != null)) {
      return 0;
    }
    int first = segment == null ? 0 : ON_DEMAND * segment.number() / segment.total();
    int last =
        segment == null
            ? ON_DEMAND - 1
            : (ON_DEMAND * (segment.number() + 1) - 1) / segment.total();
    KeySchema key = page.index() == null ? page.table().key() : page.index().key();
    int from = startKey == null ? first : Math.clamp(partitionOf(key, startKey), first, last);
    int to =
        page.lastKey() == null ? last : Math.clamp(partitionOf(key, page.lastKey()), first, last);
    return to - from;
  }

  private static int partitionOf(KeySchema schema, Map<String, AttributeValue> key) {
    MessageDigest md5;
    try {
      md5 = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This Java runtime lacks MD5", e);
    }
    md5.update(SALT.array());
    for (KeyAttribute attribute : schema.partition()) {
      md5.update(KeyCodec.encode(requireNonNull(key.get(attribute.name()))).array());
    }
    return Byte.toUnsignedInt(md5.digest()[0]) * ON_DEMAND / 256;
  }
}
