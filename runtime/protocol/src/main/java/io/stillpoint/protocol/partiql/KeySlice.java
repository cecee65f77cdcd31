package io.stillpoint.protocol.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.key.SortKeyLayout;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.expression.RangeCondition.Operator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one alternative of a WHERE clause can match.
 *
 * @param conditions at most one for each key attribute; only equalities for the partition key
 */
record KeySlice(Map<KeyAttribute, RangeCondition> conditions) {
  static final KeySlice ALL = new KeySlice(Map.of());

  /** Returns whether the slices have equal conditions on each attribute that both constrain. */
  boolean agreesWith(KeySlice other) {
    for (Map.Entry<KeyAttribute, RangeCondition> entry : other.conditions.entrySet()) {
      RangeCondition own = conditions.get(entry.getKey());
      if (own != null && !own.equals(entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** Returns a slice that contains at least the keys that are in both slices. */
  KeySlice intersect(KeySlice other) {
    Map<KeyAttribute, RangeCondition> both = new HashMap<>(conditions);
    other.conditions.forEach(
        (attribute, condition) -> both.merge(attribute, condition, KeySlice::narrow));
    return new KeySlice(both);
  }

  private static RangeCondition narrow(RangeCondition a, RangeCondition b) {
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

  /** Returns the encoded value that an attribute must equal, or null if there is none. */
  @Nullable Bytes valueOf(KeyAttribute attribute) {
    RangeCondition condition = conditions.get(attribute);
    return condition != null && condition.operator() == Operator.EQUAL
        ? KeyCodec.encode(condition.operands().get(0))
        : null;
  }

  /**
   * Keeps the conditions that one query can apply to these attributes: the leading equalities and
   * the next condition.
   */
  KeySlice leading(List<KeyAttribute> attributes) {
    Map<KeyAttribute, RangeCondition> kept = new HashMap<>();
    for (KeyAttribute attribute : attributes) {
      RangeCondition condition = conditions.get(attribute);
      if (condition == null) {
        break;
      }
      kept.put(attribute, condition);
      if (condition.operator() != Operator.EQUAL) {
        break;
      }
    }
    return new KeySlice(kept);
  }

  /** Returns the sort keys of a {@link #leading} slice, for comparison with other slices. */
  SortRange sorts(KeySchema key) {
    SortRange range = SortRange.ALL;
    for (KeyAttribute attribute : key.sort()) {
      if (conditions.containsKey(attribute)) {
        // The range so far results from equalities, so it starts at their common prefix.
        range =
            SortKeyLayout.within(
                range.from(), conditions.get(attribute).toSortRange(SortKeyLayout.INDEX));
      }
    }
    return range;
  }

  KeyConditions toConditions() {
    Map<String, RangeCondition> byName = new HashMap<>();
    conditions.forEach((attribute, condition) -> byName.put(attribute.name(), condition));
    return new KeyConditions(byName);
  }
}
