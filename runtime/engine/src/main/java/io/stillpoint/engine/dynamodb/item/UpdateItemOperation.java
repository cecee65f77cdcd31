package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.UpdateProgram;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.UpdateItem;

/** Maps UpdateItem requests to {@link UpdateAction}. */
public record UpdateItemOperation(DataPlane engine) implements Operation {
  @Override
  public Call parse(Caller caller, Json.Obj body) {
    UpdateItem request = UpdateItem.from(body);
    RequestExpressions binder = engine.binder(request.attributes());
    UpdateProgram program = binder.update(request.updateExpression());
    Precondition precondition =
        binder.precondition(request.conditionExpression(), request.onConditionCheckFailure());
    binder.requireAllUsed();
    if (program != null && program.assignedBytes() > ItemSize.MAX_ITEM_SIZE) {
      // Observed in DynamoDB: this check precedes the condition and ignores the stored item.
      throw ServiceException.validation(UpdateAction.TOO_LARGE);
    }
    return new SingleWriteCall(
        engine,
        caller.account(),
        request.table(),
        new UpdateAction(request.key(), program, precondition),
        request.returnValues(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics());
  }
}
