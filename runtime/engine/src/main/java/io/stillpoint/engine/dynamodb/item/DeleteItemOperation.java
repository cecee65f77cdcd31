package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.ItemEngine;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.model.DeleteItem;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.Check;
import io.stillpoint.engine.write.DeleteAction;

/** Maps DeleteItem requests to {@link DeleteAction}. */
public record DeleteItemOperation(ItemEngine engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    DeleteItem request = DeleteItem.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Check precondition =
        binder.check(request.conditionExpression(), request.onConditionCheckFailure());
    binder.requireAllUsed();
    return new SingleWrite(
        engine,
        caller.account(),
        request.table(),
        new DeleteAction(request.key(), precondition),
        request.returnValues(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics());
  }
}
