package io.stillpoint.engine.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.expression.KeyConditions;
import io.stillpoint.engine.expression.RangeCondition;
import io.stillpoint.engine.expression.Syntax;
import io.stillpoint.format.table.KeyAttribute;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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
    Comparator<Bytes> order =
        isDescending(where.key().hash()) ? Comparator.reverseOrder() : Comparator.naturalOrder();
    Map<Bytes, List<KeySlice>> partitions = new TreeMap<>(order);
    if (namesPartitions(where.root())) {
      for (KeySlice slice : slices(where.root())) {
        partitions.computeIfAbsent(slice.encodedPartition(), key -> new ArrayList<>()).add(slice);
      }
    }
    if (!orderBy.isEmpty()) {
      checkOrder(partitions.size());
    }
    return partitions.values().stream()
        .flatMap(slices -> disjoint(slices).stream())
        .map(slice -> slice.toConditions(where.key()))
        .toList();
  }

  /** Returns whether each query must read in descending sort key order. */
  public boolean readsBackward() {
    return where.key().hasRange() && isDescending(where.key().range());
  }

  private boolean isDescending(KeyAttribute attribute) {
    return orderBy.stream()
        .filter(term -> term.attribute().equals(attribute.name()))
        .limit(1)
        .anyMatch(Statement.Order::descending);
  }

  /** Returns whether every alternative of a condition has an equality on the partition key. */
  private boolean namesPartitions(Syntax condition) {
    if (condition instanceof Syntax.And and) {
      return and.parts().stream().anyMatch(this::namesPartitions);
    }
    if (condition instanceof Syntax.Or or) {
      return or.parts().stream().allMatch(this::namesPartitions);
    }
    return !where.conditionsOn(where.key().hash(), condition).isEmpty();
  }

  private Set<KeySlice> slices(Syntax condition) {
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
        range.operands().forEach(value -> WhereClause.checkType(attribute, value));
        slices.add(
            attribute.equals(where.key().hash())
                ? new KeySlice(range, null)
                : new KeySlice(null, range));
      }
    }
    return slices.isEmpty() ? Set.of(KeySlice.ALL) : checkCount(slices);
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
    slices.sort(Comparator.comparing(slice -> slice.sorts().from()));
    for (int i = 1; i < slices.size(); i++) {
      if (slices.get(i - 1).sorts().contains(slices.get(i).sorts().from())) {
        return List.of(new KeySlice(slices.get(0).partition(), null));
      }
    }
    if (readsBackward()) {
      Collections.reverse(slices);
    }
    return slices;
  }

  private void checkOrder(int partitions) {
    if (where.root() == null) {
      throw ServiceException.validation(
          "Must have WHERE clause in the statement when using ORDER BY clause.");
    }
    for (Statement.Order term : orderBy) {
      if (!where.key().contains(term.attribute())) {
        throw ServiceException.validation(
            "Attribute "
                + term.attribute()
                + " in ORDER BY clause must be part of the primary key");
      }
    }
    if (partitions == 0) {
      throw ServiceException.validation(
          "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.");
    }
    if (partitions > 1 && !orderBy.get(0).attribute().equals(where.key().hash().name())) {
      throw ServiceException.validation(
          "Must have hash key in ORDER BY clause when more than one hash key condition specified in WHERE clause.");
    }
  }
}
