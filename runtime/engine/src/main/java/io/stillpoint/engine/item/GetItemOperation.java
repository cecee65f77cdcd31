package io.stillpoint.engine.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.capacity.CapacityUnits;
import io.stillpoint.engine.capacity.ConsumedCapacity;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.expression.Projection;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.model.GetItem;
import io.stillpoint.engine.model.ReturnConsumedCapacity;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.operation.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.validation.KeyValidation;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.table.KeySchema;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** GetItem: the stored JSON, unparsed unless a projection needs its attributes. */
public final class GetItemOperation implements Operation {
  private final ItemEngine engine;

  public GetItemOperation(ItemEngine engine) {
    this.engine = engine;
  }

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    GetItem request = GetItem.from(body);
    RequestExpressions expressions =
        new RequestExpressions(engine.expressions(), request.attributes());
    Projection projection = expressions.projection(request.projectionExpression());
    expressions.requireAllUsed();
    return new Get(caller.account(), request, projection);
  }

  private final class Get implements Call {
    private final String account;
    private final GetItem request;
    private final Projection projection;

    Get(String account, GetItem request, Projection projection) {
      this.account = account;
      this.request = request;
      this.projection = projection;
    }

    @Override
    public List<TableRef> tables() {
      return List.of(request.table());
    }

    @Override
    public Bytes run(Deadline deadline, SharedMemory.Grant memory) {
      return engine
          .access()
          .on(
              account,
              request.table(),
              deadline,
              (table, storage) ->
                  answer(
                      storage.read(
                          List.of(table.at()), keys(table), request.consistentRead(), deadline)));
    }

    @Override
    public CompletionStage<Bytes> begin(Deadline deadline, Executor waiting) {
      if (projection != null) {
        // An item's parsing may take long for a thread that others wait for.
        return null;
      }
      return engine
          .access()
          .begin(
              account,
              request.table(),
              (table, storage) ->
                  storage
                      .beginRead(
                          List.of(table.at()), keys(table), request.consistentRead(), deadline)
                      .map(entries -> entries.thenApply(this::answer))
                      .orElse(null));
    }

    private List<ReadKey> keys(TableHandle table) {
      KeySchema key = table.definition().key();
      KeyValidation.checkKey(key, request.key());
      RequestExpressions.requireScalarKeys(
          table.definition(), projection == null ? null : projection.attributes());
      return List.of(new ReadKey(table.id(), Spaces.ITEMS, ItemEntry.key(key, request.key())));
    }

    private Bytes answer(List<Entry> entries) {
      Entry entry = entries.get(0);
      StoredItem item = StoredItem.of(entry);
      JsonWriter out = new JsonWriter(item == null ? 64 : entry.value().length() + 64).object();
      if (item != null) {
        out.name("Item");
        write(out, item, projection);
      }
      if (request.returnConsumedCapacity() != ReturnConsumedCapacity.NONE) {
        ConsumedCapacity capacity = new ConsumedCapacity(request.table().requested());
        capacity.add(CapacityUnits.read(request.consistentRead()), item == null ? 0 : item.size());
        out.name("ConsumedCapacity");
        capacity.write(out, request.returnConsumedCapacity() == ReturnConsumedCapacity.INDEXES);
      }
      return out.endObject().toBytes();
    }
  }

  /**
   * Writes an item or what a projection takes of it.
   *
   * @param projection null for all of it
   */
  public static void write(JsonWriter out, StoredItem item, Projection projection) {
    if (projection == null) {
      out.raw(item.json());
    } else {
      out.value(projection.apply(item.attributes()));
    }
  }
}
