package io.stillpoint.engine.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.engine.expression.KeyConditions;
import io.stillpoint.engine.expression.RangeCondition;
import io.stillpoint.engine.expression.RangeCondition.Operator;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.key.SortKeyLayout;
import io.stillpoint.format.table.KeySchema;
import java.util.List;
import java.util.Map;

/**
 * The keys that one alternative of a WHERE clause can match.
 *
 * @param partition the equality on the partition key, or null for any partition
 * @param sort the condition on the sort key, or null for the whole partition
 */
record KeySlice(RangeCondition partition, RangeCondition sort) {
  static final KeySlice ALL = new KeySlice(null, null);

  /** Returns a slice that contains at least the keys that are in both slices. */
  KeySlice intersect(KeySlice other) {
    return new KeySlice(partition == null ? other.partition : partition, narrow(sort, other.sort));
  }

  private static RangeCondition narrow(RangeCondition a, RangeCondition b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    if (isLowerBound(a) && isUpperBound(b)) {
      return new RangeCondition(
          Operator.BETWEEN, List.of(a.operands().get(0), b.operands().get(0)));
    }
    if (isUpperBound(a) && isLowerBound(b)) {
      return narrow(b, a);
    }
    return b.operator() == Operator.EQUAL || isLowerBound(a) || isUpperBound(a) ? b : a;
  }

  private static boolean isLowerBound(RangeCondition condition) {
    return condition.operator() == Operator.GREATER
        || condition.operator() == Operator.GREATER_OR_EQUAL;
  }

  private static boolean isUpperBound(RangeCondition condition) {
    return condition.operator() == Operator.LESS || condition.operator() == Operator.LESS_OR_EQUAL;
  }

  Bytes encodedPartition() {
    return KeyCodec.encode(partition.operands().get(0));
  }

  SortRange sorts() {
    return sort == null ? SortRange.ALL : sort.toSortRange(SortKeyLayout.TABLE);
  }

  KeyConditions toConditions(KeySchema key) {
    return new KeyConditions(
        sort == null
            ? Map.of(key.hash().name(), partition)
            : Map.of(key.hash().name(), partition, key.range().name(), sort));
  }
}
