package io.stillpoint.engine.dynamodb.item;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.RequestExpressions;
import io.stillpoint.engine.item.write.DeleteAction;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.expression.UpdateProgram;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.DeleteItem;
import io.stillpoint.protocol.model.PutItem;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.UpdateItem;
import io.stillpoint.protocol.model.WriteOptions;
import io.stillpoint.protocol.validation.NewerLayer;

/** Maps the requests that write one item to their actions. */
public record SingleWriteOperations(DataPlane engine) {
  /** Parses a PutItem request. */
  public Call put(Caller caller, Json.Obj body) {
    PutItem request = PutItem.from(body);
    WriteOptions options = request.options();
    Precondition precondition = bindOnlyCondition(body, options);
    PutAction action = new PutAction(StoredItem.of(request.item()), precondition);
    return new SingleWriteCall(engine, action, options);
  }

  /** Parses an UpdateItem request. */
  public Call update(Caller caller, Json.Obj body) {
    UpdateItem request = UpdateItem.from(body);
    WriteOptions options = request.options();
    RequestExpressions binder = engine.binder(options.attributes());
    UpdateProgram program =
        NewerLayer.UPDATE.validate(body, () -> binder.update(request.updateExpression()));
    Precondition precondition =
        NewerLayer.UPDATE.validate(body, () -> bindCondition(binder, options));
    if (program != null) {
      program.checkOwnSize();
    }
    UpdateAction action = new UpdateAction(request.key(), program, precondition);
    return new SingleWriteCall(engine, action, options);
  }

  /** Parses a DeleteItem request. */
  public Call delete(Caller caller, Json.Obj body) {
    DeleteItem request = DeleteItem.from(body);
    WriteOptions options = request.options();
    Precondition precondition = bindOnlyCondition(body, options);
    DeleteAction action = new DeleteAction(request.key(), precondition);
    return new SingleWriteCall(engine, action, options);
  }

  private Precondition bindOnlyCondition(Json.Obj body, WriteOptions options) {
    return NewerLayer.PUT_OR_DELETE.validate(
        body, () -> bindCondition(engine.binder(options.attributes()), options));
  }

  /** Binds the condition as the request's last expression, and rejects unused placeholders. */
  private static Precondition bindCondition(RequestExpressions binder, WriteOptions options) {
    Precondition precondition =
        binder.precondition(options.conditionExpression(), options.onConditionCheckFailure());
    binder.requireAllUsed();
    return precondition;
  }
}
