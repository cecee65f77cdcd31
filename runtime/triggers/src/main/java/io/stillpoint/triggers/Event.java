package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.engine.changelog.stream.RecordJson;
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

  static Event of(Trigger trigger, StreamReader.Records page) {
    StreamRef stream = trigger.stream();
    JsonWriter out = new JsonWriter().object().name("Records").array();
    List<Part> parts = new ArrayList<>();
    for (LogRecord record : page.records()) {
      RecordJson.writeForLambda(out, page.shard(), record, trigger.region(), stream);
      parts.add(
          new Part(
              page.shard().sequenceNumber(record),
              WriteTimes.toInstant(record.time()),
              record.end()));
    }
    return new Event(out.endArray().endObject().toBytes(), parts);
  }

  List<String> sequenceNumbers() {
    return records.stream().map(Part::sequenceNumber).toList();
  }
}
