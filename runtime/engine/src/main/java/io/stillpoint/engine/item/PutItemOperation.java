package io.stillpoint.engine.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.model.PutItem;
import io.stillpoint.engine.model.ReturnValues;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.operation.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.ItemWrite;
import io.stillpoint.engine.write.Written;
import io.stillpoint.format.entry.ItemEntry;

/** PutItem. */
public final class PutItemOperation implements Operation {
  private final ItemEngine engine;

  public PutItemOperation(ItemEngine engine) {
    this.engine = engine;
  }

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    PutItem request = PutItem.from(body);
    RequestExpressions expressions =
        new RequestExpressions(engine.expressions(), request.attributes());
    Check check =
        expressions.check(request.conditionExpression(), request.onConditionCheckFailure());
    expressions.requireAllUsed();
    StoredItem item = StoredItem.of(request.item());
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
        ItemChecks.item(open.definition(), item);
        ItemChecks.condition(open.definition(), check);
        return new ItemWrite(
            open,
            ItemEntry.key(open.definition().key(), item.attributes()),
            new PutAction(item, check),
            returnsOld || countsCapacity());
      }

      @Override
      Bytes attributes(Written written) {
        return returnsOld ? old(written) : null;
      }
    };
  }
}
