package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.table.VectorSchema;

/**
 * Estimates the bytes that DynamoDB bills for a vector search: a fixed part, and a part for each
 * result. Entries that are compared but not returned cost nothing. The terms are those that the
 * public dynamodb-conformance suite recorded (eu-west-2 and us-west-2, 2026-11-30).
 */
final class SearchCharge {
  /** DynamoDB's figure varies from 18 to 32, even between identical searches. */
  private static final int BYTES_PER_DIMENSION = 24;

  private static final int RESULT_BYTES = 66;

  /** From this size on, a value's prefix is assumed to take three bytes instead of two. */
  private static final int LONG_VALUE_BYTES = 128;

  private SearchCharge() {}

  static long fixedPart(VectorSchema schema) {
    return (long) BYTES_PER_DIMENSION * schema.dimensions();
  }

  /**
   * Returns the charge for one result. The names of attributes do not count.
   *
   * @param entry all that the index stores except the vector, as canonical JSON
   * @param vector empty unless the result includes it
   */
  static long ofResult(Bytes entry, Bytes vector) {
    long bytes = RESULT_BYTES + (vector.isEmpty() ? 0 : vector.length() + 1L);
    for (AttributeValue value : CanonicalJson.decodeItem(entry).values()) {
      long size = ItemSize.of(value);
      bytes += size + (size < LONG_VALUE_BYTES ? 2 : 3);
    }
    return bytes;
  }
}
