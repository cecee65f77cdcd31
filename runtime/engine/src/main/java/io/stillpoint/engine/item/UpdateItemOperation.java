package io.stillpoint.engine.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.expression.UpdateProgram;
import io.stillpoint.engine.expression.UpdateResult;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.model.ReturnValues;
import io.stillpoint.engine.model.UpdateItem;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.operation.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.write.ItemWrite;
import io.stillpoint.engine.write.Written;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.item.ItemSize;
import java.util.Map;

/** UpdateItem. */
public final class UpdateItemOperation implements Operation {
  private final ItemEngine engine;

  public UpdateItemOperation(ItemEngine engine) {
    this.engine = engine;
  }

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    UpdateItem request = UpdateItem.from(body);
    RequestExpressions expressions =
        new RequestExpressions(engine.expressions(), request.attributes());
    UpdateProgram program = expressions.update(request.updateExpression());
    Check check =
        expressions.check(request.conditionExpression(), request.onConditionCheckFailure());
    expressions.requireAllUsed();
    if (program != null && program.assigned() > ItemSize.MAX_ITEM_SIZE) {
      // Seen in the service: before any condition, and though the item may keep what it has.
      throw ServiceException.validation(UpdateAction.TOO_LARGE);
    }
    return new SingleWrite(
        engine,
        caller.account(),
        request.table(),
        request.returnConsumedCapacity(),
        request.returnItemCollectionMetrics(),
        true) {
      @Override
      ItemWrite plan(TableHandle open) {
        ItemChecks.key(open.definition(), request.key());
        UpdateAction action = new UpdateAction(open.definition(), request.key(), program, check);
        if (program != null) {
          RequestExpressions.requireScalarKeys(open.definition(), program.attributes());
        }
        ItemChecks.condition(open.definition(), check);
        return new ItemWrite(
            open, ItemEntry.key(open.definition().key(), request.key()), action, false);
      }

      @Override
      Bytes attributes(Written written) {
        return UpdateItemOperation.attributes(request.returnValues(), written);
      }
    };
  }

  private static Bytes attributes(ReturnValues wanted, Written written) {
    UpdateResult result = ((UpdateAction) written.write().action()).result();
    return switch (wanted) {
      case NONE -> null;
      case ALL_OLD -> SingleWrite.old(written);
      case ALL_NEW -> written.item() == null ? null : written.item().json();
      case UPDATED_OLD -> shown(result.updatedOld());
      case UPDATED_NEW -> shown(result.updatedNew());
    };
  }

  /** No attributes are no member of the response. */
  private static Bytes shown(Map<String, AttributeValue> attributes) {
    return attributes.isEmpty() ? null : CanonicalJson.encode(attributes);
  }
}
