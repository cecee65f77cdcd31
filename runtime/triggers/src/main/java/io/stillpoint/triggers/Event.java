package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.Bookmark;
import java.time.Instant;
import java.util.List;

/**
 * Records of one shard, in order, as Lambda passes them to a function (Lambda Developer Guide,
 * "Using AWS Lambda with Amazon DynamoDB").
 *
 * @param records not empty, except in {@link #EMPTY}
 */
record Event(Bytes json, List<Part> records) {
  /** Tests whether a function answers at all. */
  static final Event EMPTY = new Event(Bytes.utf8("{\"Records\":[]}"), List.of());

  /**
   * One record.
   *
   * @param end the place that follows it
   * @param filteredBefore the records just before it that no filter has matched
   */
  record Part(String sequenceNumber, Instant time, Bookmark end, long filteredBefore) {}

  List<String> sequenceNumbers() {
    return records.stream().map(Part::sequenceNumber).toList();
  }
}
