package io.stillpoint.engine.item.read;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.format.item.AttributeValue;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lets a page of a sparse Scan segment end on an entry of another segment. Such a {@code
 * LastEvaluatedKey} has an extra attribute, which distinguishes it from a key that a client passes
 * to the wrong segment.
 */
final class SegmentMarker {
  private static final String ATTRIBUTE = "stillpoint:segment";

  private SegmentMarker() {}

  /** Adds the marker if the position is outside the segment, which may be null. */
  static Map<String, AttributeValue> mark(
      Map<String, AttributeValue> lastKey, EntryKey position, KeyRange.@Nullable Segment segment) {
    if (segment == null || segment.contains(position)) {
      return lastKey;
    }
    Map<String, AttributeValue> marked = new LinkedHashMap<>(lastKey);
    marked.put(ATTRIBUTE, value(segment));
    return marked;
  }

  /** Returns whether a start key has the marker of a segment. Either may be null. */
  static boolean isMarked(
      @Nullable Map<String, AttributeValue> startKey, KeyRange.@Nullable Segment segment) {
    return startKey != null && segment != null && value(segment).equals(startKey.get(ATTRIBUTE));
  }

  static Map<String, AttributeValue> strip(Map<String, AttributeValue> startKey) {
    Map<String, AttributeValue> key = new LinkedHashMap<>(startKey);
    key.remove(ATTRIBUTE);
    return key;
  }

  private static AttributeValue value(KeyRange.Segment segment) {
    return AttributeValue.s(segment.number() + "/" + segment.total());
  }
}
