package io.stillpoint.engine.dynamodb.batch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CollectionMetrics;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.write.DeleteAction;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.ItemWriter.BatchResult;
import io.stillpoint.engine.item.write.ItemWriter.TableBatch;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.BatchWriteItem;
import io.stillpoint.protocol.model.ReturnItemCollectionMetrics;
import io.stillpoint.protocol.model.StoredItem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Maps BatchWriteItem requests and responses. Only writes that were definitely not applied become
 * {@code UnprocessedItems}; an unknown outcome fails the whole request.
 */
public record BatchWriteItemOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    BatchWriteItem request = BatchWriteItem.from(body);
    List<TableBatch> batches =
        request.tables().stream().map(BatchWriteItemOperation::toBatch).toList();
    return Call.of(
        batches.stream().map(TableBatch::table).toList(),
        () ->
            batches.stream()
                .map(ItemAccesses.of(request.returnConsumedCapacity())::batchWrite)
                .toList(),
        context -> run(request, batches, context));
  }

  private static TableBatch toBatch(BatchWriteItem.Writes writes) {
    List<ItemAction> actions = new ArrayList<>();
    for (BatchWriteItem.Write write : writes.writes()) {
      actions.add(
          write instanceof BatchWriteItem.Put put
              ? new PutAction(StoredItem.of(put.item()), Precondition.NONE)
              : new DeleteAction(((BatchWriteItem.Delete) write).key(), Precondition.NONE));
    }
    return new TableBatch(writes.table(), actions);
  }

  private CompletionStage<Bytes> run(
      BatchWriteItem request, List<TableBatch> batches, CallContext context) {
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    return engine
        .writer()
        .writeBatch(
            batches,
            capacity.isRequested(),
            (table, write) -> capacity.addWrite(table, CapacityUnits.Access.WRITE, write),
            context)
        .thenCompose(results -> response(request, results, capacity, context));
  }

  private CompletionStage<Bytes> response(
      BatchWriteItem request,
      List<BatchResult> results,
      CapacityReport capacity,
      CallContext context) {
    CollectionMetrics metrics = new CollectionMetrics(engine.collections());
    JsonWriter out = new JsonWriter().object().name("UnprocessedItems").object();
    for (BatchResult result : results) {
      if (!result.unprocessed().isEmpty()) {
        writeUnprocessed(out, result);
      }
      for (WriteResult write : result.applied()) {
        metrics.add(result.table(), write);
      }
    }
    out.endObject();
    CompletionStage<Void> measured =
        request.returnItemCollectionMetrics() == ReturnItemCollectionMetrics.SIZE
            ? metrics.measure(context).thenRun(() -> metrics.writeByTable(out))
            : CompletableFuture.completedFuture(null);
    return measured.thenApply(done -> {
      capacity.orderBy(results.stream().map(result -> result.table().name()).toList());
      capacity.writeArray(out);
      return out.endObject().toBytes();
    });
  }

  private static void writeUnprocessed(JsonWriter out, BatchResult result) {
    out.name(result.table().requested()).array();
    for (ItemAction action : result.unprocessed()) {
      if (action instanceof PutAction put) {
        out.object().name("PutRequest").object().name("Item").value(put.item().attributes());
      } else {
        out.object().name("DeleteRequest").object().name("Key").value(action.key());
      }
      out.endObject().endObject();
    }
    out.endArray();
  }
}
