package io.stillpoint.engine.changelog.stream;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.StreamRef;

/** Writes a stream's record as a JSON object. */
public final class RecordJson {
  private static final int EVENT_ID_BYTES = 16;
  private static final String TTL_PRINCIPAL = "dynamodb.amazonaws.com";

  private RecordJson() {}

  /** Writes the Record of the Streams API. */
  public static void writeForGetRecords(
      JsonWriter out, Shard shard, LogRecord record, String region) {
    begin(out, shard, record, region);
    if (record.change().event() == ChangeRecord.Event.EXPIRE) {
      out.name("userIdentity").object();
      out.member("PrincipalId", TTL_PRINCIPAL).member("Type", "Service").endObject();
    }
    out.endObject();
  }

  /**
   * Writes a record of Lambda's event, which names its stream and spells the identity in lower case
   * (Developer Guide, "DynamoDB Streams and Time to Live").
   */
  public static void writeForLambda(
      JsonWriter out, Shard shard, LogRecord record, String region, StreamRef stream) {
    begin(out, shard, record, region);
    if (record.change().event() == ChangeRecord.Event.EXPIRE) {
      out.name("userIdentity").object();
      out.member("principalId", TTL_PRINCIPAL).member("type", "Service").endObject();
    }
    out.member("eventSourceARN", stream.arn()).endObject();
  }

  private static void begin(JsonWriter out, Shard shard, LogRecord record, String region) {
    ChangeRecord change = record.change();
    StreamDefinition.ViewType view = shard.stream().viewType();
    String sequenceNumber = shard.sequenceNumber(record);
    Bytes id = change.batch().bytes().concat(Bytes.utf8(sequenceNumber)).sha256();
    out.object().member("eventID", id.slice(0, EVENT_ID_BYTES).hex());
    out.member("eventName", change.isRemoval() ? "REMOVE" : change.event().name());
    out.member("eventVersion", "1.1")
        .member("eventSource", "aws:dynamodb")
        .member("awsRegion", region);
    out.name("dynamodb").object();
    out.member("ApproximateCreationDateTime", WriteTimes.toInstant(record.time()).getEpochSecond());
    out.name("Keys").raw(change.keys());
    // The log also keeps new images for point-in-time recovery, but old ones only for the stream.
    if (view.hasNewImage() && !change.newImage().isEmpty()) {
      out.name("NewImage").raw(change.newImage());
    }
    if (!change.oldImage().isEmpty()) {
      out.name("OldImage").raw(change.oldImage());
    }
    out.member("SequenceNumber", sequenceNumber).member("SizeBytes", change.size());
    out.member("StreamViewType", view.name()).endObject();
  }
}
