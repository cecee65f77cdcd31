package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.ItemEngine;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.model.PutItem;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.Check;
import io.stillpoint.engine.write.PutAction;

/** Maps PutItem requests to {@link PutAction}. */
public record PutItemOperation(ItemEngine engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    PutItem request = PutItem.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    Check precondition =
        binder.check(request.conditionExpression(), request.onConditionCheckFailure());
    binder.requireAllUsed();
    return new SingleWrite(
        engine,
        caller.account(),
        request.table(),
        new PutAction(StoredItem.of(request.item()), precondition),
        request.returnValues(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics());
  }
}
