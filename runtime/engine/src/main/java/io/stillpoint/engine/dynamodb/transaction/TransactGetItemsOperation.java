package io.stillpoint.engine.dynamodb.transaction;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.read.ReadItem;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.TransactGetItems;
import java.util.List;

/** Maps TransactGetItems requests and responses. */
public record TransactGetItemsOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    TransactGetItems request = TransactGetItems.from(body);
    List<KeyLookup> lookups = request.gets().stream().map(this::bind).toList();
    ItemAccesses accesses =
        ItemAccesses.of(request.returnConsumedCapacity())
            .enclosedBy(ApiOperation.TRANSACT_GET_ITEMS);
    return Call.of(
        lookups.stream().map(KeyLookup::table).distinct().toList(),
        () -> lookups.stream().map(accesses::get).toList(),
        context ->
            engine
                .reader()
                .getTransaction(lookups, context.reporting(request.returnConsumedCapacity()))
                .thenApply(items -> response(request, items)));
  }

  private KeyLookup bind(TransactGetItems.Get get) {
    Projection projection =
        engine.bindProjection(Expression.of(get.projectionExpression()), get.attributes());
    return new KeyLookup(get.table(), List.of(get.key()), projection, true);
  }

  private static Bytes response(TransactGetItems request, List<ReadItem> items) {
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    JsonWriter out = new JsonWriter().object().name("Responses").array();
    for (int i = 0; i < items.size(); i++) {
      ReadItem item = items.get(i);
      out.object();
      // Unlike in other reads, DynamoDB omits an item whose projection is empty.
      if (item.hasAttributes()) {
        out.name("Item").raw(item.requireJson());
      }
      out.endObject();
      capacity.addRead(
          request.gets().get(i).table(),
          null,
          CapacityUnits.Access.TRANSACTIONAL_READ,
          item.size());
    }
    capacity.writeArray(out.endArray());
    return out.endObject().toBytes();
  }
}
