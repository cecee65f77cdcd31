package io.stillpoint.engine.dynamodb.batch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.ItemReader;
import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.read.ReadItem;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.BatchGetItem;
import java.util.List;

/**
 * Maps BatchGetItem requests and responses. Keys that {@link ItemReader#getBatch} did not read
 * become {@code UnprocessedKeys}.
 */
public record BatchGetItemOperation(DataPlane engine) implements Operation {
  /** Initial buffer space for everything except the items. */
  private static final int ENVELOPE_BYTES = 16 * 1024;

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    BatchGetItem request = BatchGetItem.from(body, this::bind);
    List<KeyLookup> lookups = request.tables().stream().map(this::bind).toList();
    return Call.of(
        lookups.stream().map(KeyLookup::table).toList(),
        () ->
            lookups.stream()
                .map(ItemAccesses.of(request.returnConsumedCapacity())::batchGet)
                .toList(),
        context ->
            engine
                .reader()
                .getBatch(lookups, context.reporting(request.returnConsumedCapacity()))
                .thenApply(items -> response(request, items)));
  }

  private KeyLookup bind(BatchGetItem.Keys keys) {
    Projection projection = engine.bindProjection(keys.projectionExpression(), keys.attributes());
    return new KeyLookup(keys.table(), keys.keys(), projection, keys.consistentRead());
  }

  private static Bytes response(BatchGetItem request, List<List<ReadItem>> results) {
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    int itemBytes = results.stream().flatMap(List::stream).mapToInt(ReadItem::jsonLength).sum();
    JsonWriter out = new JsonWriter(itemBytes + ENVELOPE_BYTES).object().name("Responses").object();
    for (int i = 0; i < results.size(); i++) {
      BatchGetItem.Keys keys = request.tables().get(i);
      out.name(keys.table().requested()).array();
      for (ReadItem item : results.get(i)) {
        if (item.exists()) {
          out.raw(item.requireJson());
        }
        capacity.addRead(
            keys.table(), null, CapacityUnits.read(keys.consistentRead()), item.size());
      }
      out.endArray();
    }
    out.endObject().name("UnprocessedKeys").object();
    for (int i = 0; i < results.size(); i++) {
      writeUnprocessed(out, request.tables().get(i), results.get(i).size());
    }
    capacity.writeArray(out.endObject());
    return out.endObject().toBytes();
  }

  private static void writeUnprocessed(JsonWriter out, BatchGetItem.Keys keys, int processed) {
    if (processed == keys.keys().size()) {
      return;
    }
    out.name(keys.table().requested()).object().name("Keys").array();
    keys.keys().stream().skip(processed).forEach(out::value);
    out.endArray();
    if (keys.consistentRead()) {
      out.member("ConsistentRead", true);
    }
    if (keys.projectionExpression() instanceof Expression.Text projection) {
      out.member("ProjectionExpression", projection.text());
    } else if (keys.attributesToGet() != null) {
      out.name("AttributesToGet").array();
      keys.attributesToGet().forEach(out::value);
      out.endArray();
    }
    if (!keys.attributes().names().isEmpty()) {
      out.name("ExpressionAttributeNames").object();
      keys.attributes().names().forEach(out::member);
      out.endObject();
    }
    out.endObject();
  }
}
