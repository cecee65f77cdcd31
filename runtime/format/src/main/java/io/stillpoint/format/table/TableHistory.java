package io.stillpoint.format.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Records when UpdateTable last changed the settings whose times DescribeTable reports. Times are
 * epoch milliseconds, and 0 means never.
 *
 * @param payPerRequest when the table last entered on-demand mode; 0 until its billing mode changes
 * @param tableClass when the table class last changed
 * @param capacity the changes of provisioned capacity, by the space of the items or of an index
 */
public record TableHistory(long payPerRequest, long tableClass, Map<Integer, Capacity> capacity) {
  /** Absent until one of the settings changes. */
  public static final TableSetting<TableHistory> SETTING =
      new TableSetting<>(TableAttribute.HISTORY, TableHistory::encode, TableHistory::decode);

  /**
   * The definition before the UpdateTable that is in progress. Present only while the table is
   * UPDATING.
   */
  public static final TableSetting<TableDefinition> BEFORE_UPDATE =
      new TableSetting<>(
          TableAttribute.BEFORE_UPDATE,
          table -> Map.of("document", AttributeValue.s(TableDocument.encode(table).utf8())),
          fields -> TableDocument.decode(Bytes.utf8(fields.text("document"))));

  /** Present if the request that created the table named a class, even the default one. */
  public static final TableSetting<Boolean> CLASS_REQUESTED =
      new TableSetting<>(TableAttribute.CLASS_REQUESTED, present -> Map.of(), fields -> true);

  /** No setting has changed. */
  public static final TableHistory NONE = new TableHistory(0, 0, Map.of());

  /**
   * The last changes of one provisioned capacity.
   *
   * @param decreases the number of decreases on the UTC day of the last one
   */
  public record Capacity(long increased, long decreased, long decreases) {
    /** The capacity has never changed. */
    public static final Capacity NONE = new Capacity(0, 0, 0);

    /** Returns the number of decreases on the UTC day of the given time. */
    public long decreasesOn(long time) {
      return TimeUnit.MILLISECONDS.toDays(time) == TimeUnit.MILLISECONDS.toDays(decreased)
          ? decreases
          : 0;
    }
  }

  public TableHistory {
    capacity = Map.copyOf(capacity);
  }

  /** Returns the capacity changes of a space, never null. */
  public Capacity capacityOf(int space) {
    return capacity.getOrDefault(space, Capacity.NONE);
  }

  private Map<String, AttributeValue> encode() {
    List<AttributeValue> spaces = new ArrayList<>();
    new TreeMap<>(capacity).forEach((space, changes) -> spaces.add(encodeCapacity(space, changes)));
    return Map.of(
        "payPerRequest",
        AttributeValue.n(payPerRequest),
        "tableClass",
        AttributeValue.n(tableClass),
        "capacity",
        new AttributeValue.L(spaces));
  }

  private static AttributeValue encodeCapacity(int space, Capacity changes) {
    return new AttributeValue.M(
        Map.of(
            "space",
            AttributeValue.n(space),
            "increased",
            AttributeValue.n(changes.increased()),
            "decreased",
            AttributeValue.n(changes.decreased()),
            "decreases",
            AttributeValue.n(changes.decreases())));
  }

  private static TableHistory decode(DocumentFields fields) {
    Map<Integer, Capacity> capacity = new HashMap<>();
    for (AttributeValue element : fields.list("capacity")) {
      DocumentFields space = DocumentFields.of(element);
      capacity.put(
          Math.toIntExact(space.number("space")),
          new Capacity(
              space.number("increased"), space.number("decreased"), space.number("decreases")));
    }
    return new TableHistory(fields.number("payPerRequest"), fields.number("tableClass"), capacity);
  }
}
