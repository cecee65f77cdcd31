package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.PutItem;
import io.stillpoint.protocol.model.StoredItem;

/** Maps PutItem requests to {@link PutAction}. */
public record PutItemOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    PutItem request = PutItem.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Precondition precondition =
        binder.precondition(request.conditionExpression(), request.onConditionCheckFailure());
    binder.requireAllUsed();
    return new SingleWriteCall(
        engine,
        caller.account(),
        request.table(),
        new PutAction(StoredItem.of(request.item()), precondition),
        request.returnValues(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics());
  }
}
