package io.stillpoint.engine.dynamodb.stream;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.changelog.stream.RecordJson;
import io.stillpoint.engine.changelog.stream.Shard;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.DescribeStream;
import io.stillpoint.protocol.model.StreamRef;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the responses of the Streams API. */
final class StreamResponses {

  /** Roughly the JSON around one record, or around a page. */
  private static final int FIELDS_BYTES = 512;

  private StreamResponses() {}

  /** Writes a page of ListStreams. Streams beyond the limit only show that another page follows. */
  static Bytes list(List<StreamRef> streams, int limit) {
    JsonWriter out = new JsonWriter().object();
    if (streams.size() > limit) {
      out.member("LastEvaluatedStreamArn", streams.get(limit - 1).arn());
    }
    out.name("Streams").array();
    streams.stream().limit(limit).forEach(ref -> identity(out.object(), ref).endObject());
    return out.endArray().endObject().toBytes();
  }

  private static JsonWriter identity(JsonWriter out, StreamRef ref) {
    return out.member("StreamArn", ref.arn())
        .member("StreamLabel", ref.label())
        .member("TableName", ref.table().name());
  }

  /**
   * Writes the response of DescribeStream. The extent is null until the instance has the stream.
   */
  static Bytes description(
      DescribeStream request,
      TableDefinition table,
      StreamDefinition stream,
      StreamReader.@Nullable Extent extent,
      StreamStatus status) {
    JsonWriter out = new JsonWriter().object().name("StreamDescription").object();
    identity(out, request.stream())
        .member("StreamStatus", status.name())
        .member("StreamViewType", stream.viewType().name());
    out.name("CreationRequestDateTime").value(BigDecimal.valueOf(stream.id(), 3));
    out.name("KeySchema").array();
    for (KeyAttribute key : table.key().attributes()) {
      out.object().member("AttributeName", key.name());
      out.member("KeyType", key.equals(table.key().hash()) ? "HASH" : "RANGE").endObject();
    }
    out.endArray();
    List<Shard> shards =
        extent == null || request.childrenOnly()
            ? List.of()
            : Shard.allOf(stream).stream()
                .filter(shard -> shard.id().compareTo(request.exclusiveStartShardId()) > 0)
                .toList();
    if (shards.size() > request.limit()) {
      out.member("LastEvaluatedShardId", shards.get(request.limit() - 1).id());
    }
    out.name("Shards").array();
    shards.stream()
        .limit(request.limit())
        .forEach(shard -> shard(out, shard, requireNonNull(extent)));
    return out.endArray().endObject().endObject().toBytes();
  }

  private static void shard(JsonWriter out, Shard shard, StreamReader.Extent extent) {
    out.object().member("ShardId", shard.id()).name("SequenceNumberRange").object();
    out.member("StartingSequenceNumber", shard.startingNumber(extent.span()));
    out.member("EndingSequenceNumber", extent.endingNumbers().get(shard.number()));
    out.endObject().endObject();
  }

  static Bytes records(StreamReader.Records page, String region) {
    int capacity =
        page.records().stream().mapToInt(record -> record.change().length() + FIELDS_BYTES).sum();
    JsonWriter out = new JsonWriter(capacity + FIELDS_BYTES).object();
    if (page.next() != null) {
      out.member("NextShardIterator", page.next().encode());
    }
    out.name("Records").array();
    page.records()
        .forEach(record -> RecordJson.writeForGetRecords(out, page.shard(), record, region));
    return out.endArray().endObject().toBytes();
  }
}
