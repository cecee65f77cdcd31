package io.stillpoint.engine.dynamodb.capacity;

import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.engine.item.read.PageSpec;
import io.stillpoint.engine.item.write.Transaction;
import io.stillpoint.engine.item.write.WriteResult;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.TableRef;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the capacity that a request consumed, by table, and writes the response's {@code
 * ConsumedCapacity} member. Does nothing unless the client requested it. The parts of a request may
 * add to it concurrently.
 */
public final class CapacityReport {
  private final ReturnConsumedCapacity detail;
  private final Map<String, ConsumedCapacity> tables = new LinkedHashMap<>();

  public CapacityReport(ReturnConsumedCapacity detail) {
    this.detail = detail;
  }

  public boolean isRequested() {
    return detail != ReturnConsumedCapacity.NONE;
  }

  /** Adds a read of {@code size} bytes from an index, or from the table if the index is null. */
  public synchronized void addRead(
      TableRef table, @Nullable IndexDefinition index, CapacityUnits.Access access, long size) {
    if (isRequested()) {
      of(table).add(index, access, size);
    }
  }

  /**
   * Adds a write and its index updates. The result must include the old image, if there was one.
   */
  public synchronized void addWrite(
      TableRef table, CapacityUnits.Access access, WriteResult result) {
    if (isRequested()) {
      WriteCapacity.add(of(table), access, result);
    }
  }

  /** Adds a page of a query, and the items that it fetched for a local index. */
  public void addPage(PageSpec spec, ItemPage page) {
    CapacityUnits.Access access = CapacityUnits.read(spec.consistent());
    addRead(spec.table(), page.index(), access, page.scannedBytes());
    page.fetchedSizes().forEach(size -> addRead(spec.table(), null, access, size));
  }

  /**
   * Adds a page of a scan, which also pays for the {@link ScannedPartitions} that it passes.
   *
   * @param segment null unless the scan is parallel
   */
  public void addScanPage(PageSpec spec, ItemPage page, KeyRange.@Nullable Segment segment) {
    if (!isRequested()) {
      return;
    }
    addPage(spec, page);
    CapacityUnits.Access access = CapacityUnits.read(spec.consistent());
    for (int i = ScannedPartitions.passed(spec.startKey(), page, segment); i > 0; i--) {
      addRead(spec.table(), page.index(), access, 0);
      if (!page.fetchedSizes().isEmpty()) {
        addRead(spec.table(), null, access, 0);
      }
    }
  }

  /** Adds a write transaction. A replay counts as a read (API Reference, ClientRequestToken). */
  public void addTransaction(Transaction transaction, Transaction.Result result) {
    Iterator<Transaction.Step> steps = transaction.steps().iterator();
    if (result instanceof Transaction.Applied applied) {
      for (WriteResult item : applied.items()) {
        addWrite(steps.next().table(), CapacityUnits.Access.TRANSACTIONAL_WRITE, item);
      }
    } else if (result instanceof Transaction.Replayed replayed) {
      for (long size : replayed.itemSizes()) {
        addRead(steps.next().table(), null, CapacityUnits.Access.TRANSACTIONAL_READ, size);
      }
    }
  }

  /** Lists the tables in the given order, instead of the order in which they were added. */
  public void orderBy(Iterable<String> names) {
    for (String name : names) {
      ConsumedCapacity table = tables.remove(name);
      if (table != null) {
        tables.put(name, table);
      }
    }
  }

  private ConsumedCapacity of(TableRef table) {
    return tables.computeIfAbsent(table.name(), name -> new ConsumedCapacity(table.requested()));
  }

  /** Writes the member as an object, for an operation on exactly one table. */
  public void writeObject(JsonWriter out) {
    if (isRequested()) {
      writeTables(out.name("ConsumedCapacity"));
    }
  }

  /** Writes the member as an array, for a batch or transaction. */
  public void writeArray(JsonWriter out) {
    if (isRequested()) {
      writeTables(out.name("ConsumedCapacity").array());
      out.endArray();
    }
  }

  private void writeTables(JsonWriter out) {
    tables.values().forEach(table -> table.write(out, detail == ReturnConsumedCapacity.INDEXES));
  }
}
