package io.stillpoint.engine.item;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.capacity.CapacityUnits;
import io.stillpoint.engine.capacity.ConsumedCapacity;
import io.stillpoint.engine.capacity.WriteCapacity;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.model.ReturnConsumedCapacity;
import io.stillpoint.engine.model.ReturnItemCollectionMetrics;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.operation.Call;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.engine.write.Companion;
import io.stillpoint.engine.write.ContendedException;
import io.stillpoint.engine.write.ItemWrite;
import io.stillpoint.engine.write.RefusedException;
import io.stillpoint.engine.write.Written;
import io.stillpoint.format.item.AttributeValue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** A write of one item and its answer: what PutItem, UpdateItem and DeleteItem share. */
abstract class SingleWrite implements Call {
  private final ItemEngine engine;
  private final String account;
  private final TableRef table;
  private final ReturnConsumedCapacity capacity;
  private final ReturnItemCollectionMetrics metrics;
  private final boolean looks;

  /**
   * @param table as the request named it
   * @param looks whether it needs what is there: for a condition, an update, or to return it
   */
  SingleWrite(
      ItemEngine engine,
      String account,
      TableRef table,
      ReturnConsumedCapacity capacity,
      ReturnItemCollectionMetrics metrics,
      boolean looks) {
    this.engine = engine;
    this.account = account;
    this.table = table;
    this.capacity = capacity;
    this.metrics = metrics;
    this.looks = looks;
  }

  /**
   * The write under a definition. Called again when that turns out to be outdated.
   *
   * @throws ServiceException if the table does not take such a request
   */
  abstract ItemWrite plan(TableHandle open);

  /** What the response's Attributes are, as JSON; null for none. */
  abstract Bytes attributes(Written written);

  final boolean countsCapacity() {
    return capacity != ReturnConsumedCapacity.NONE;
  }

  @Override
  public final List<TableRef> tables() {
    return List.of(table);
  }

  @Override
  public final Bytes run(Deadline deadline, SharedMemory.Grant memory) {
    return engine
        .access()
        .on(account, table, deadline, (open, storage) -> run(plan(open), storage, deadline));
  }

  private Bytes run(ItemWrite write, StorageEngine storage, Deadline deadline) {
    Written written;
    try {
      written = engine.writer().write(storage, List.of(write), Companion.NONE, deadline).get(0);
    } catch (RefusedException | ContendedException e) {
      throw refusal(e);
    }
    JsonWriter out = answer(written);
    if (metrics == ReturnItemCollectionMetrics.SIZE
        && CollectionSizes.has(write.table().definition())) {
      out.name("ItemCollectionMetrics");
      engine.collections().write(out, write.table(), write.key(), storage, deadline);
    }
    return out.endObject().toBytes();
  }

  @Override
  public final CompletionStage<Bytes> begin(Deadline deadline, Executor waiting) {
    if (looks || countsCapacity() || metrics == ReturnItemCollectionMetrics.SIZE) {
      return null;
    }
    CompletionStage<Written> end =
        engine
            .access()
            .begin(
                account,
                table,
                (open, storage) ->
                    beginsAtOnce(open, storage)
                        ? engine.writer().submit(storage, plan(open), deadline, waiting)
                        : null);
    return end == null ? null : end.handle(this::answer);
  }

  /** Asked before the write is planned, for one that has to be run is planned there. */
  private static boolean beginsAtOnce(TableHandle open, StorageEngine storage) {
    return !storage.commitMayBlock()
        && !open.definition().isPaused()
        && open.definition().maintainedIndexes().isEmpty();
  }

  private Bytes answer(Written written, Throwable failure) {
    if (failure != null) {
      throw refusal(failure);
    }
    return answer(written).endObject().toBytes();
  }

  private JsonWriter answer(Written written) {
    JsonWriter out = new JsonWriter(64).object();
    Bytes shown = attributes(written);
    if (shown != null) {
      out.name("Attributes").raw(shown);
    }
    if (countsCapacity()) {
      ConsumedCapacity consumed = new ConsumedCapacity(table.requested());
      add(consumed, CapacityUnits.Access.WRITE, written);
      out.name("ConsumedCapacity");
      consumed.write(out, capacity == ReturnConsumedCapacity.INDEXES);
    }
    return out;
  }

  /** What a write that was not done is answered with; whatever else it failed with as it is. */
  private static RuntimeException refusal(Throwable failure) {
    RuntimeException cause = Commits.failure(failure);
    if (cause instanceof RefusedException refused) {
      return refused.refusals().get(0);
    }
    if (cause instanceof ContendedException) {
      return new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "Other writers changed the item faster than this request could. Nothing was written;"
              + " send it again.");
    }
    return cause;
  }

  /** The item as it was, as JSON; null if there was none. */
  static Bytes old(Written written) {
    return written.old() == null ? null : written.old().json();
  }

  /** Adds what a write of one item consumed. */
  static void add(ConsumedCapacity consumed, CapacityUnits.Access access, Written written) {
    WriteCapacity.add(
        consumed,
        access,
        written.write().table().definition(),
        written.write().key(),
        attributesOf(written.old()),
        attributesOf(written.item()));
  }

  private static Map<String, AttributeValue> attributesOf(StoredItem item) {
    return item == null ? null : item.attributes();
  }
}
