package io.stillpoint.engine.dynamodb.capacity;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Totals the capacity that a request consumed on one table and its indexes, in half units (API
 * Reference, ConsumedCapacity). Not thread-safe.
 */
final class ConsumedCapacity {
  private final String tableName;
  private final Map<String, Long> local = new TreeMap<>();
  private final Map<String, Long> global = new TreeMap<>();
  private final Map<String, Long> vectorBytes = new TreeMap<>();
  private long table;
  private long transactionalReads;
  private long transactionalWrites;

  ConsumedCapacity(String tableName) {
    this.tableName = tableName;
  }

  /** Adds an access of {@code size} bytes to an index, or to the table if the index is null. */
  void add(@Nullable IndexDefinition index, CapacityUnits.Access access, long size) {
    if (index == null) {
      table += charge(access, size);
      return;
    }
    if (index.vector() != null) {
      vectorBytes.merge(index.name(), CapacityUnits.vectorBytes(size), Long::sum);
      return;
    }
    Map<String, Long> indexes = index.kind() == IndexDefinition.Kind.LOCAL ? local : global;
    indexes.merge(index.name(), charge(access, size), Long::sum);
  }

  /** Passes on the amounts of the global indexes, and returns the rest. */
  long split(BiConsumer<String, Long> globalIndexes) {
    global.forEach(globalIndexes);
    return local.isEmpty() ? table : table + sum(local);
  }

  private long charge(CapacityUnits.Access access, long size) {
    long halfUnits = CapacityUnits.halfUnits(access, size);
    if (access == CapacityUnits.Access.TRANSACTIONAL_READ) {
      transactionalReads += halfUnits;
    } else if (access == CapacityUnits.Access.TRANSACTIONAL_WRITE) {
      transactionalWrites += halfUnits;
    }
    return halfUnits;
  }

  /**
   * Writes the totals as a JSON object.
   *
   * @param indexes whether to include the breakdown by table and index
   */
  void write(JsonWriter out, boolean indexes) {
    out.object().member("TableName", tableName);
    writeUnits(out, table + sum(local) + sum(global));
    if (indexes) {
      out.name("Table").object();
      writeUnits(out, table);
      out.endObject();
      writeIndexes(out, "LocalSecondaryIndexes", local);
      writeIndexes(out, "GlobalSecondaryIndexes", global);
      writeVectorIndexes(out);
    }
    out.endObject();
  }

  private void writeIndexes(JsonWriter out, String name, Map<String, Long> indexes) {
    if (indexes.isEmpty()) {
      return;
    }
    out.name(name).object();
    indexes.forEach((index, halfUnits) -> {
      out.name(index).object();
      writeUnits(out, halfUnits);
      out.endObject();
    });
    out.endObject();
  }

  private void writeVectorIndexes(JsonWriter out) {
    if (!vectorBytes.isEmpty()) {
      out.name("VectorIndexes").object();
      vectorBytes.forEach((index, bytes) ->
          out.name(index).object().member("VectorWriteRequestBytes", bytes).endObject());
      out.endObject();
    }
  }

  /** Writes an amount. For transactions, DynamoDB repeats it as read or write units. */
  private void writeUnits(JsonWriter out, long halfUnits) {
    out.name("CapacityUnits").value(CapacityUnits.units(halfUnits));
    if (transactionalReads > 0) {
      out.name("ReadCapacityUnits").value(CapacityUnits.units(halfUnits));
    }
    if (transactionalWrites > 0) {
      out.name("WriteCapacityUnits").value(CapacityUnits.units(halfUnits));
    }
  }

  private static long sum(Map<String, Long> halfUnits) {
    return halfUnits.values().stream().mapToLong(Long::longValue).sum();
  }
}
