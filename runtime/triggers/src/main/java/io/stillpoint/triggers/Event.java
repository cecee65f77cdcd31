package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.engine.changelog.stream.RecordJson;
import io.stillpoint.engine.changelog.stream.Shard;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.StreamRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive records of one shard, as Lambda passes them to a function (Lambda Developer Guide,
 * "Using AWS Lambda with Amazon DynamoDB").
 *
 * @param records not empty
 */
record Event(Bytes json, List<Part> records) {
  /** One record, with the place that follows it. */
  record Part(String sequenceNumber, Instant time, Bookmark end) {}

  /** Divides a page into events of at most {@code size} records. */
  static List<Event> allOf(Trigger trigger, StreamReader.Records page, int size) {
    List<LogRecord> all = page.records();
    List<Event> events = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      events.add(of(trigger, page.shard(), all.subList(from, Math.min(all.size(), from + size))));
    }
    return events;
  }

  private static Event of(Trigger trigger, Shard shard, List<LogRecord> records) {
    StreamRef stream = trigger.stream();
    JsonWriter out = new JsonWriter().object().name("Records").array();
    List<Part> parts = new ArrayList<>();
    for (LogRecord record : records) {
      RecordJson.writeForLambda(out, shard, record, trigger.region(), stream);
      parts.add(
          new Part(
              shard.sequenceNumber(record), WriteTimes.toInstant(record.time()), record.end()));
    }
    return new Event(out.endArray().endObject().toBytes(), parts);
  }

  List<String> sequenceNumbers() {
    return records.stream().map(Part::sequenceNumber).toList();
  }
}
