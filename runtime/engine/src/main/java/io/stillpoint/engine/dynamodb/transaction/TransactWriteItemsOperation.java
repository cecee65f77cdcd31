package io.stillpoint.engine.dynamodb.transaction;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CollectionMetrics;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.ItemAccesses;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.write.CheckAction;
import io.stillpoint.engine.item.write.DeleteAction;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.Transaction;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.UpdateProgram;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.ReturnItemCollectionMetrics;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.TransactWriteItems;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Maps TransactWriteItems requests and responses. */
public record TransactWriteItemsOperation(DataPlane engine) implements Operation {

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    TransactWriteItems request = TransactWriteItems.from(body, this::bind);
    List<Transaction.Step> steps = new ArrayList<>();
    long payload = 0;
    for (TransactWriteItems.Action requested : request.actions()) {
      ItemAction action = bind(requested);
      steps.add(new Transaction.Step(requested.table(), action));
      payload += action instanceof PutAction put ? put.item().size() : ItemSize.of(action.key());
      if (action instanceof UpdateAction) {
        payload += requested.attributes().values().values().stream().mapToLong(ItemSize::of).sum();
      }
    }
    Transaction.checkPayload(payload);
    boolean wantsOld = request.returnConsumedCapacity() != ReturnConsumedCapacity.NONE;
    Transaction transaction = new Transaction(steps, RequestDigest.tokenOf(request), wantsOld);
    ItemAccesses accesses =
        ItemAccesses.of(request.returnConsumedCapacity())
            .enclosedBy(ApiOperation.TRANSACT_WRITE_ITEMS);
    return Call.of(
        transaction.tables(),
        () ->
            steps.stream()
                .flatMap(
                    step -> accesses.write(step.table(), step.action(), ReturnValues.NONE).stream())
                .toList(),
        context ->
            engine
                .transactions()
                .write(transaction, context)
                .thenCompose(result -> response(request, transaction, result, context)));
  }

  private ItemAction bind(TransactWriteItems.Action action) {
    RequestExpressions binder = engine.binder(action.attributes());
    UpdateProgram program = binder.update(Expression.of(action.updateExpression()));
    Precondition precondition =
        binder.precondition(
            Expression.of(action.conditionExpression()), action.onConditionCheckFailure());
    binder.requireAllUsed();
    if (program != null) {
      program.checkOwnSize();
    }
    return switch (action.kind()) {
      case PUT -> new PutAction(StoredItem.of(action.item()), precondition);
      case UPDATE -> new UpdateAction(action.item(), program, precondition);
      case DELETE -> new DeleteAction(action.item(), precondition);
      case CONDITION_CHECK -> new CheckAction(action.item(), precondition);
    };
  }

  private CompletionStage<Bytes> response(
      TransactWriteItems request,
      Transaction transaction,
      Transaction.Result result,
      CallContext context) {
    CapacityReport capacity = new CapacityReport(request.returnConsumedCapacity());
    capacity.addTransaction(transaction, result);
    CollectionMetrics metrics = new CollectionMetrics(engine.collections());
    if (request.returnItemCollectionMetrics() == ReturnItemCollectionMetrics.SIZE) {
      List<Transaction.Target> targets = result.targets();
      for (int i = 0; i < targets.size(); i++) {
        Transaction.Step step = transaction.steps().get(i);
        if (step.isWrite()) {
          metrics.add(step.table(), targets.get(i).table().definition(), targets.get(i).key());
        }
      }
    }
    JsonWriter out = new JsonWriter().object();
    capacity.writeArray(out);
    return metrics
        .measure(context)
        .thenApply(measured -> {
          if (!metrics.isEmpty()) {
            metrics.writeByTable(out);
          }
          return out.endObject().toBytes();
        });
  }
}
