package io.stillpoint.engine.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.model.DeleteItem;
import io.stillpoint.engine.model.ReturnValues;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.operation.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.ItemWrite;
import io.stillpoint.engine.write.Written;
import io.stillpoint.format.entry.ItemEntry;

/** DeleteItem. */
public final class DeleteItemOperation implements Operation {
  private final ItemEngine engine;

  public DeleteItemOperation(ItemEngine engine) {
    this.engine = engine;
  }

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    DeleteItem request = DeleteItem.from(body);
    RequestExpressions expressions =
        new RequestExpressions(engine.expressions(), request.attributes());
    Check check =
        expressions.check(request.conditionExpression(), request.onConditionCheckFailure());
    expressions.requireAllUsed();
    boolean returnsOld = request.returnValues() == ReturnValues.ALL_OLD;
    return new SingleWrite(
        engine,
        caller.account(),
        request.table(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics(),
        returnsOld || check.isPresent()) {
      @Override
      ItemWrite plan(TableHandle open) {
        ItemChecks.key(open.definition(), request.key());
        ItemChecks.condition(open.definition(), check);
        return new ItemWrite(
            open,
            ItemEntry.key(open.definition().key(), request.key()),
            new DeleteAction(check),
            returnsOld || countsCapacity());
      }

      @Override
      Bytes attributes(Written written) {
        return returnsOld ? old(written) : null;
      }
    };
  }
}
