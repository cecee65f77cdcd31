package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CollectionMetrics;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.ReturnItemCollectionMetrics;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.WriteOptions;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Runs a parsed PutItem, UpdateItem or DeleteItem request and builds the response, which has the
 * same shape for all three.
 */
record SingleWriteCall(DataPlane engine, ItemAction action, WriteOptions options) implements Call {

  @Override
  public List<TableRef> tables() {
    return List.of(options.table());
  }

  @Override
  public List<Access> accesses() {
    return ItemAccesses.of(options.returnConsumedCapacity())
        .write(options.table(), action, options.returnValues());
  }

  @Override
  public CompletionStage<Bytes> run(CallContext context) {
    return engine
        .writer()
        .write(options.table(), action, needsOldImage(), context)
        .thenCompose(result -> response(result, context));
  }

  private CompletionStage<Bytes> response(WriteResult result, CallContext context) {
    JsonWriter out = new JsonWriter(64).object();
    StoredItem attributes = result.returned(options.returnValues());
    if (attributes != null) {
      out.name("Attributes").raw(attributes.json());
    }
    CapacityReport capacity = new CapacityReport(options.returnConsumedCapacity());
    capacity.addWrite(options.table(), CapacityUnits.Access.WRITE, result);
    capacity.writeObject(out);
    if (options.returnItemCollectionMetrics() == ReturnItemCollectionMetrics.SIZE) {
      CollectionMetrics metrics = new CollectionMetrics(engine.collections());
      metrics.add(options.table(), result);
      return metrics
          .measure(context)
          .thenApply(measured -> {
            metrics.writeSingle(out);
            return out.endObject().toBytes();
          });
    }
    return Stages.completed(out.endObject().toBytes());
  }

  private boolean needsOldImage() {
    return options.returnValues() == ReturnValues.ALL_OLD
        || options.returnConsumedCapacity() != ReturnConsumedCapacity.NONE;
  }
}
