package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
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
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.GetItem;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Maps GetItem requests and responses. */
public record GetItemOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    GetItem request = GetItem.from(body);
    Projection projection =
        engine.bindProjection(request.projectionExpression(), request.attributes());
    KeyLookup lookup =
        new KeyLookup(
            request.table(), List.of(request.key()), projection, request.consistentRead());
    return new Get(engine.reader(), lookup, request.returnConsumedCapacity());
  }

  private record Get(ItemReader reader, KeyLookup lookup, ReturnConsumedCapacity returnCapacity)
      implements Call {
    @Override
    public List<TableRef> tables() {
      return List.of(lookup.table());
    }

    @Override
    public List<Access> accesses() {
      return List.of(ItemAccesses.of(returnCapacity).get(lookup));
    }

    @Override
    public CompletionStage<Bytes> run(CallContext context) {
      return reader.get(lookup, context.reporting(returnCapacity)).thenApply(this::response);
    }

    private Bytes response(List<ReadItem> items) {
      ReadItem item = items.get(0);
      JsonWriter out = new JsonWriter(item.jsonLength() + 64).object();
      if (item.exists()) {
        out.name("Item").raw(item.requireJson());
      }
      CapacityReport capacity = new CapacityReport(returnCapacity);
      capacity.addRead(lookup.table(), null, CapacityUnits.read(lookup.consistent()), item.size());
      capacity.writeObject(out);
      return out.endObject().toBytes();
    }
  }
}
