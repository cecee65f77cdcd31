package io.stillpoint.engine.item.read;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a paginated Scan that spans a cutover between instances with different scan orders,
 * because it would skip or repeat items. Unless the table has the order with which it was created,
 * {@code LastEvaluatedKey} has an extra attribute, which {@code ExclusiveStartKey} must repeat. The
 * marker never lapses, because a client may keep a key for any length of time.
 *
 * @param since identifies the table's scan order; 0 for its first
 */
record ScanOrderMarker(long since) {
  private static final String ATTRIBUTE = "stillpoint:scanOrder";

  /**
   * Returns a start key, which may be null, without its marker.
   *
   * @throws ServiceException VALIDATION if the key is a position in an earlier scan order
   */
  @Nullable Map<String, AttributeValue> strip(@Nullable Map<String, AttributeValue> startKey) {
    if (startKey == null || (since == 0 && !startKey.containsKey(ATTRIBUTE))) {
      return startKey;
    }
    Map<String, AttributeValue> key = new LinkedHashMap<>(startKey);
    if (!value().equals(key.remove(ATTRIBUTE))) {
      throw ServiceException.validation(
          "The provided starting key is invalid: the table has moved to a backend with a different"
              + " scan order. Restart the Scan, and pass each LastEvaluatedKey unchanged.");
    }
    return key;
  }

  /** Adds the marker to a page's last key unless the table has its first order. */
  ItemPage mark(ItemPage page) {
    if (page.lastKey() == null || since == 0) {
      return page;
    }
    Map<String, AttributeValue> key = new LinkedHashMap<>(page.lastKey());
    key.put(ATTRIBUTE, value());
    return new ItemPage(
        page.items(),
        page.count(),
        page.scannedCount(),
        key,
        page.table(),
        page.index(),
        page.scannedBytes(),
        page.chargedBytes(),
        page.fetchedSizes());
  }

  private AttributeValue value() {
    return AttributeValue.s(Long.toString(since));
  }
}
