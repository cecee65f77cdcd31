package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.item.write.DeleteAction;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.DeleteItem;

/** Maps DeleteItem requests to {@link DeleteAction}. */
public record DeleteItemOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    DeleteItem request = DeleteItem.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Precondition precondition =
        binder.precondition(request.conditionExpression(), request.onConditionCheckFailure());
    binder.requireAllUsed();
    return new SingleWriteCall(
        engine,
        caller.account(),
        request.table(),
        new DeleteAction(request.key(), precondition),
        request.returnValues(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics());
  }
}
