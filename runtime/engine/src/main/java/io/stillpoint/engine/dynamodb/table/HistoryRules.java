package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableHistory;
import io.stillpoint.format.table.TableHistory.Capacity;
import io.stillpoint.format.table.Throughput.Units;
import java.util.HashMap;
import java.util.Map;

/** Maintains a table's {@link TableHistory}. Times are epoch milliseconds. */
final class HistoryRules {
  private HistoryRules() {}

  static TableHistory of(TableDefinition table) {
    return table.setting(TableHistory.SETTING).orElse(TableHistory.NONE);
  }

  /** Returns when the table last entered on-demand mode, or 0 if it never has. */
  static long payPerRequestSince(TableDefinition table) {
    long recorded = of(table).payPerRequest();
    return recorded == 0 && isPayPerRequest(table) ? table.created().toEpochMilli() : recorded;
  }

  /** Returns the updated definition with its differences from the old one recorded. */
  static TableDefinition recordChanges(TableDefinition old, TableDefinition updated, long now) {
    TableHistory history = of(old);
    Map<Integer, Capacity> capacity = new HashMap<>();
    Map<Integer, Units> before = provisioned(old);
    provisioned(updated)
        .forEach((space, units) ->
            capacity.put(
                space,
                change(history.capacityOf(space), before.getOrDefault(space, units), units, now)));
    capacity.values().removeIf(Capacity.NONE::equals);
    long payPerRequest = history.payPerRequest();
    if (isPayPerRequest(old) != isPayPerRequest(updated)) {
      payPerRequest = isPayPerRequest(updated) ? now : payPerRequestSince(old);
    }
    long tableClass = old.tableClass().equals(updated.tableClass()) ? history.tableClass() : now;
    TableHistory next = new TableHistory(payPerRequest, tableClass, capacity);
    return updated.with(TableHistory.SETTING, next.equals(TableHistory.NONE) ? null : next);
  }

  private static Capacity change(Capacity history, Units before, Units after, long now) {
    if (!before.isSet() || !after.isSet()) {
      return history;
    }
    boolean increases = after.read() > before.read() || after.write() > before.write();
    boolean decreases = after.read() < before.read() || after.write() < before.write();
    return new Capacity(
        increases ? now : history.increased(),
        decreases ? now : history.decreased(),
        decreases ? history.decreasesOn(now) + 1 : history.decreases());
  }

  private static Map<Integer, Units> provisioned(TableDefinition table) {
    Map<Integer, Units> bySpace = new HashMap<>();
    bySpace.put(Spaces.ITEMS, table.throughput().provisioned());
    table.indexes().forEach(index -> bySpace.put(index.space(), index.throughput().provisioned()));
    return bySpace;
  }

  private static boolean isPayPerRequest(TableDefinition table) {
    return table.billingMode().equals(TableDefinition.PAY_PER_REQUEST);
  }
}
