package io.stillpoint.protocol.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.protocol.error.ServiceException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Maps an ORDER BY clause, which may be empty, to the order and direction of queries. */
record ResultOrder(WhereClause where, List<Statement.Order> terms) {
  boolean readsBackward() {
    return namesOnlyPartitionKey() || where.key().sort().stream().anyMatch(this::isDescending);
  }

  /** DynamoDB then reads each partition backward, whichever direction the clause asks for. */
  private boolean namesOnlyPartitionKey() {
    return !terms.isEmpty()
        && where.key().sort().stream().allMatch(attribute -> position(attribute) == terms.size());
  }

  /** Compares by the partition key attributes in the clause, and then by the remaining ones. */
  int comparePartitions(KeySlice a, KeySlice b) {
    for (KeyAttribute attribute :
        where.key().partition().stream().sorted(Comparator.comparingInt(this::position)).toList()) {
      int order =
          requireNonNull(a.valueOf(attribute)).compareTo(requireNonNull(b.valueOf(attribute)));
      if (order != 0) {
        return isDescending(attribute) ? -order : order;
      }
    }
    return 0;
  }

  /** Throws a ValidationException unless queries of these slices can produce the order. */
  void validate(Set<KeySlice> slices) {
    if (terms.isEmpty()) {
      return;
    }
    if (where.root() == null) {
      throw ServiceException.validation(
          "Must have WHERE clause in the statement when using ORDER BY clause.");
    }
    for (Statement.Order term : terms) {
      if (!where.key().contains(term.attribute())) {
        throw ServiceException.validation(
            "Attribute "
                + term.attribute()
                + " in ORDER BY clause must be part of the primary key");
      }
    }
    if (slices.isEmpty()) {
      throw ServiceException.validation(
          "Must have at least one non-optional hash key condition in WHERE clause when using ORDER BY clause.");
    }
    int firstSortTerm =
        where.key().sort().stream().mapToInt(this::position).min().orElse(terms.size());
    if (where.key().partition().stream()
        .anyMatch(attribute -> varies(attribute, slices) && position(attribute) > firstSortTerm)) {
      throw ServiceException.validation(
          "Must have hash key in ORDER BY clause when more than one hash key condition specified in WHERE clause.");
    }
    validateSortTerms(slices);
  }

  private void validateSortTerms(Set<KeySlice> slices) {
    int previous = 0;
    for (KeyAttribute attribute : where.key().sort()) {
      if (varies(attribute, slices)) {
        int position = position(attribute);
        if (position < previous
            || (position < terms.size() && isDescending(attribute) != readsBackward())) {
          throw ServiceException.validation(
              "Cannot order by "
                  + attribute.name()
                  + ". List the sort key attributes in key order and in one direction,"
                  + " and skip only those that have an equality condition.");
        }
        previous = position;
      }
    }
  }

  private static boolean varies(KeyAttribute attribute, Set<KeySlice> slices) {
    Bytes value = slices.iterator().next().valueOf(attribute);
    return value == null
        || !slices.stream().allMatch(slice -> Objects.equals(value, slice.valueOf(attribute)));
  }

  /** Returns the index of an attribute's first term, or the number of terms if it has none. */
  private int position(KeyAttribute attribute) {
    int position = 0;
    while (position < terms.size() && !terms.get(position).attribute().equals(attribute.name())) {
      position++;
    }
    return position;
  }

  private boolean isDescending(KeyAttribute attribute) {
    int position = position(attribute);
    return position < terms.size() && terms.get(position).descending();
  }
}
