package io.stillpoint.engine.dynamodb.capacity;

import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.model.ReturnConsumedCapacity;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.write.WriteResult;
import io.stillpoint.format.table.IndexDefinition;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Collects the capacity that a request consumed, by table, and writes the response's {@code
 * ConsumedCapacity} member. Does nothing unless the client requested it. Not thread-safe.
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
  public void addRead(
      TableRef table, IndexDefinition index, CapacityUnits.Access access, long size) {
    if (isRequested()) {
      of(table).add(index, access, size);
    }
  }

  /**
   * Adds a write and its index updates. The result must include the old image, if there was one.
   */
  public void addWrite(TableRef table, CapacityUnits.Access access, WriteResult result) {
    if (isRequested()) {
      WriteCapacity.add(of(table), access, result);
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
