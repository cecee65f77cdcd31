package io.stillpoint.engine.transaction;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.capacity.CapacityUnits;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.expression.Projection;
import io.stillpoint.engine.item.ItemChecks;
import io.stillpoint.engine.item.ItemEngine;
import io.stillpoint.engine.item.RequestExpressions;
import io.stillpoint.engine.item.StoredItem;
import io.stillpoint.engine.item.TableResults;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.model.TransactGetItems;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.operation.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.validation.KeyValidation;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * TransactGetItems: items of one instant, by one read. How large they are shows only then; so where
 * there is not memory to spare for the largest, they are looked at some at a time before.
 */
public final class TransactGetItemsOperation implements Operation {
  /** How many are looked at at a time. */
  private static final int FEW = 5;

  private final ItemEngine engine;

  public TransactGetItemsOperation(ItemEngine engine) {
    this.engine = engine;
  }

  /** A get whose projection is bound; null for none. */
  private record Bound(TransactGetItems.Get get, Projection projection) {}

  @Override
  public Call parse(Caller caller, Json.Obj body) {
    TransactGetItems request = TransactGetItems.from(body);
    List<Bound> gets = request.gets().stream().map(this::bind).toList();
    List<TableRef> tables =
        request.gets().stream().map(TransactGetItems.Get::table).distinct().toList();
    return Call.on(
        tables,
        (deadline, memory) ->
            engine
                .access()
                .onAll(
                    caller.account(),
                    tables,
                    deadline,
                    (opened, storage) -> get(request, gets, opened, storage, memory, deadline)));
  }

  private Bound bind(TransactGetItems.Get get) {
    RequestExpressions expressions = new RequestExpressions(engine.expressions(), get.attributes());
    Projection projection = expressions.projection(get.projectionExpression());
    expressions.requireAllUsed();
    return new Bound(get, projection);
  }

  private static Bytes get(
      TransactGetItems request,
      List<Bound> gets,
      Map<String, TableHandle> tables,
      StorageEngine storage,
      SharedMemory.Grant memory,
      Deadline deadline) {
    List<ReadKey> keys = keys(gets, tables);
    List<TableRevision> at = tables.values().stream().map(TableHandle::at).toList();
    if (!memory.spare(keys.size() * SharedMemory.LARGEST_ITEM)) {
      memory.all(look(at, keys, storage, memory, deadline), deadline);
    }
    List<Entry> entries = storage.read(at, keys, true, deadline);
    memory.settle(bytes(entries));
    return answer(request, gets, entries);
  }

  /** How many bytes the items have that are there now. */
  private static long look(
      List<TableRevision> at,
      List<ReadKey> keys,
      StorageEngine storage,
      SharedMemory.Grant memory,
      Deadline deadline) {
    long bytes = 0;
    long size = 0;
    for (int from = 0; from < keys.size(); ) {
      int some = memory.moreItems(Math.min(FEW, keys.size() - from), deadline);
      if (some == 0) {
        throw memory.full();
      }
      List<Entry> entries = storage.read(at, keys.subList(from, from + some), false, deadline);
      bytes += bytes(entries);
      size +=
          entries.stream().filter(Objects::nonNull).mapToLong(e -> StoredItem.of(e).size()).sum();
      requireSize(size);
      memory.close();
      from += some;
    }
    return bytes;
  }

  private static long bytes(List<Entry> entries) {
    return entries.stream().filter(Objects::nonNull).mapToLong(e -> e.value().length()).sum();
  }

  private static Bytes answer(TransactGetItems request, List<Bound> gets, List<Entry> entries) {
    TableResults results = new TableResults();
    JsonWriter out = new JsonWriter().object().name("Responses").array();
    long size = 0;
    for (int i = 0; i < gets.size(); i++) {
      StoredItem item = StoredItem.of(entries.get(i));
      out.object();
      if (item != null) {
        size += item.size();
        requireSize(size);
        write(out, item, gets.get(i).projection());
      }
      out.endObject();
      results
          .of(gets.get(i).get().table())
          .add(CapacityUnits.Access.TRANSACTIONAL_READ, item == null ? 0 : item.size());
    }
    out.endArray();
    results.writeCapacity(out, request.returnConsumedCapacity());
    return out.endObject().toBytes();
  }

  /** Unlike the other reads, the service leaves out an item of which nothing is shown. */
  private static void write(JsonWriter out, StoredItem item, Projection projection) {
    if (projection == null) {
      out.name("Item").raw(item.json());
      return;
    }
    Map<String, AttributeValue> shown = projection.apply(item.attributes());
    if (!shown.isEmpty()) {
      out.name("Item").value(shown);
    }
  }

  private static void requireSize(long size) {
    if (size > SizeLimit.MAX_BYTES) {
      throw ServiceException.validation("Payload in response is too large.");
    }
  }

  private static List<ReadKey> keys(List<Bound> gets, Map<String, TableHandle> tables) {
    List<ReadKey> keys = new ArrayList<>();
    for (Bound bound : gets) {
      TableHandle table = tables.get(bound.get().table().name());
      try {
        ItemChecks.key(table.definition(), bound.get().key());
        if (bound.projection() != null) {
          RequestExpressions.requireScalarKeys(table.definition(), bound.projection().attributes());
        }
        keys.add(
            new ReadKey(
                table.id(),
                Spaces.ITEMS,
                ItemEntry.key(table.definition().key(), bound.get().key())));
      } catch (ServiceException e) {
        throw TransactionCanceledException.by(e, keys.size(), gets.size());
      }
    }
    KeyValidation.checkDistinct(keys, KeyValidation.SEVERAL_OPERATIONS);
    return keys;
  }
}
