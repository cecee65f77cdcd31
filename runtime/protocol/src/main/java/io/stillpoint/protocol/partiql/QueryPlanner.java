package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns a WHERE clause into queries over disjoint key ranges. The ranges contain every matching
 * item but may contain others, so the caller also applies the clause as a filter unless it
 * {@linkplain WhereClause#isKeyConditionOnly has only key conditions}.
 */
public record QueryPlanner(WhereClause where, List<Statement.Order> orderBy) {
  /** The Developer Guide's limit for partition key values in an IN list. */
  private static final int MAX_QUERIES = 50;

  /**
   * Returns the queries in result order, or an empty list if the statement needs a scan.
   *
   * @throws ServiceException VALIDATION if there are too many, or they cannot produce the order
   */
  public List<KeyConditions> queries() {
    KeySchema key = where.key();
    boolean namesPartitions =
        key.partition().stream().allMatch(attribute -> constrains(where.root(), attribute));
    Set<KeySlice> slices = namesPartitions ? slices(where.root()) : Set.of();
    ResultOrder order = new ResultOrder(where, orderBy);
    order.validate(slices);
    Map<KeySlice, List<KeySlice>> partitions = new TreeMap<>(order::comparePartitions);
    for (KeySlice slice : slices) {
      partitions
          .computeIfAbsent(slice, first -> new ArrayList<>())
          .add(slice.leading(key.attributes()));
    }
    return partitions.values().stream()
        .flatMap(partition -> disjoint(partition).stream())
        .map(KeySlice::toConditions)
        .toList();
  }

  /** Returns whether each query must read in descending sort key order. */
  public boolean readsBackward() {
    return new ResultOrder(where, orderBy).readsBackward();
  }

  /** Returns whether every alternative of a condition has a key condition on an attribute. */
  private boolean constrains(@Nullable Syntax condition, KeyAttribute attribute) {
    if (condition instanceof Syntax.And and) {
      return and.parts().stream().anyMatch(part -> constrains(part, attribute));
    }
    if (condition instanceof Syntax.Or or) {
      return or.parts().stream().allMatch(part -> constrains(part, attribute));
    }
    return !where.conditionsOn(attribute, condition).isEmpty();
  }

  private Set<KeySlice> slices(@Nullable Syntax condition) {
    if (condition instanceof Syntax.And and) {
      Set<KeySlice> product = Set.of(KeySlice.ALL);
      for (Syntax part : and.parts()) {
        product = intersect(product, slices(part));
      }
      return product;
    }
    Set<KeySlice> slices = new LinkedHashSet<>();
    if (condition instanceof Syntax.Or or) {
      or.parts().forEach(part -> slices.addAll(slices(part)));
    }
    for (KeyAttribute attribute : where.key().attributes()) {
      for (RangeCondition range : where.conditionsOn(attribute, condition)) {
        range.operands().forEach(value -> checkOperand(attribute, value));
        slices.add(new KeySlice(Map.of(attribute, range)));
      }
    }
    return slices.isEmpty() ? Set.of(KeySlice.ALL) : checkCount(slices);
  }

  /**
   * No key is longer than a partition key, and the planning reads each operand hundreds of times.
   */
  private void checkOperand(KeyAttribute attribute, AttributeValue value) {
    if (!KeyValidation.fitsPartitionKey(WhereClause.checkType(attribute, value))) {
      KeyValidation.checkLength(where.key().partition().contains(attribute), value);
    }
  }

  private static Set<KeySlice> intersect(Set<KeySlice> left, Set<KeySlice> right) {
    Set<KeySlice> product = new LinkedHashSet<>();
    left.forEach(a -> right.forEach(b -> product.add(a.intersect(b))));
    return checkCount(product);
  }

  private static Set<KeySlice> checkCount(Set<KeySlice> slices) {
    if (slices.size() > MAX_QUERIES) {
      throw ServiceException.validation("Too many decomposed read operations for a given query.");
    }
    return slices;
  }

  /** Sorts the slices of one partition, or replaces them by the whole partition if two overlap. */
  private List<KeySlice> disjoint(List<KeySlice> slices) {
    KeySchema key = where.key();
    slices.sort(Comparator.comparing(slice -> slice.sorts(key).from()));
    for (int i = 1; i < slices.size(); i++) {
      if (slices.get(i - 1).sorts(key).contains(slices.get(i).sorts(key).from())) {
        return List.of(slices.get(0).leading(key.partition()));
      }
    }
    if (readsBackward()) {
      Collections.reverse(slices);
    }
    return slices;
  }
}
