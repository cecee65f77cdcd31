package io.stillpoint.protocol.partiql;

import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.partiql.Branches.Filter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Turns the {@link Branches} of a WHERE clause into queries over disjoint key ranges.
 *
 * <p>DynamoDB queries only exact branches, and rejects them if they overlap. It scans for the
 * others, such as {@code pk = 1 AND sk <> 2}, where we read just the partitions that they name.
 */
public record QueryPlanner(WhereClause where, List<Statement.Order> orderBy) {
  /**
   * Plans the statement.
   *
   * @throws ServiceException VALIDATION if DynamoDB rejects the branches, or their queries cannot
   *     produce the order
   */
  public SelectPlan plan() {
    KeySchema key = where.key();
    ResultOrder order = new ResultOrder(where, orderBy);
    Syntax root = where.root();
    if (root == null || !key.partition().stream().allMatch(part -> constrains(root, part))) {
      return scan(order);
    }
    Branches branches = new Branches(where, root);
    Set<KeySlice> slices = branches.filters().keySet();
    for (KeySlice slice : slices) {
      if (!slice.conditions().keySet().containsAll(key.partition())) {
        // A value of the wrong type names no partition.
        return scan(order);
      }
    }
    order.validate(slices);
    boolean backward = order.readsBackward();
    // A query of a multi-attribute key may use only some of a branch's key conditions.
    boolean exact = branches.areExact() && !key.isMultiAttribute();
    boolean overlap = branches.filters().containsValue(new Filter.Several());
    List<SelectPlan.Range> ranges = new ArrayList<>();
    for (List<KeySlice> partition : byPartition(slices, order)) {
      if (overlap(partition)) {
        overlap = true;
        ranges.add(
            new SelectPlan.Range(
                partition.getFirst().leading(key.partition()).toConditions(), root));
        continue;
      }
      for (KeySlice slice : backward ? partition.reversed() : partition) {
        Syntax own = branches.filters().get(slice) instanceof Filter.Of of ? of.condition() : null;
        ranges.add(new SelectPlan.Range(slice.toConditions(), exact ? own : root));
      }
    }
    if (overlap && exact) {
      throw ServiceException.validation(
          "Overlapping conditions with range keys are not supported in where clause");
    }
    boolean replacesScan = overlap && !key.isMultiAttribute();
    if (replacesScan) {
      order.validate(Set.of());
    }
    return new SelectPlan(ranges, backward, replacesScan);
  }

  private static SelectPlan scan(ResultOrder order) {
    order.validate(Set.of());
    return new SelectPlan(List.of(), false, false);
  }

  /** Returns whether every alternative of a condition has a key condition on an attribute. */
  private boolean constrains(Syntax condition, KeyAttribute attribute) {
    return switch (condition) {
      case Syntax.And and -> and.parts().stream().anyMatch(part -> constrains(part, attribute));
      case Syntax.Or or -> or.parts().stream().allMatch(part -> constrains(part, attribute));
      default -> !where.conditionsOn(attribute, condition).isEmpty();
    };
  }

  /** Groups what queries can use of the slices. The slices of each partition ascend. */
  private Iterable<List<KeySlice>> byPartition(Set<KeySlice> slices, ResultOrder order) {
    KeySchema key = where.key();
    Map<KeySlice, List<KeySlice>> partitions = new TreeMap<>(order::comparePartitions);
    for (KeySlice slice : slices) {
      partitions
          .computeIfAbsent(slice, _ -> new ArrayList<>())
          .add(slice.leading(key.attributes()));
    }
    for (List<KeySlice> partition : partitions.values()) {
      partition.sort(Comparator.comparing(slice -> slice.sorts(key).from()));
    }
    return partitions.values();
  }

  private boolean overlap(List<KeySlice> ascending) {
    KeySchema key = where.key();
    for (int i = 1; i < ascending.size(); i++) {
      if (ascending.get(i - 1).sorts(key).contains(ascending.get(i).sorts(key).from())) {
        return true;
      }
    }
    return false;
  }
}
