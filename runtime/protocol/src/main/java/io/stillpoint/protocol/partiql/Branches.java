package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Splits a WHERE clause into branches, each of which is a slice of keys with a filter. For example,
 * {@code pk = 1 AND (sk = 2 OR sk > 5 AND x = 0)} has the branches {@code pk = 1 AND sk = 2}, and
 * {@code pk = 1 AND sk > 5} with the filter {@code x = 0}.
 *
 * <p>A full normal form can be exponential. Here an OR without key conditions stays one filter,
 * branches with equal slices become one, and no step keeps more than {@link #MAX_BRANCHES}.
 */
final class Branches {
  /** The Developer Guide's limit for partition key values in an IN list. */
  private static final int MAX_BRANCHES = 50;

  /** What a branch requires besides its keys. */
  sealed interface Filter {
    /** Every item in the slice matches. */
    record None() implements Filter {}

    /** An item in the slice must meet a condition. */
    record Of(Syntax condition) implements Filter {}

    /** Several branches have this slice, so they overlap. */
    record Several() implements Filter {}

    default Filter and(Filter other) {
      return switch (this) {
        case None _ -> other;
        case Several _ -> this;
        case Of(Syntax first) ->
            other instanceof Of(Syntax second)
                ? new Of(new Syntax.And(List.of(first, second)))
                : other.and(this);
      };
    }

    default Filter or(Filter other) {
      return this instanceof None && other instanceof None ? this : new Several();
    }
  }

  private final WhereClause where;
  private final List<KeyAttribute> keys;
  private final Map<KeySlice, Filter> filters;
  private boolean exact = true;

  /** The first fault that only a query has: a scan compares keys like any other attribute. */
  private @Nullable ServiceException queryFault;

  /**
   * Splits a clause.
   *
   * @throws ServiceException VALIDATION if there are too many branches, or they are {@linkplain
   *     #areExact exact} but one is no valid query
   */
  Branches(WhereClause where, Syntax root) {
    this.where = where;
    keys = where.key().attributes();
    filters = split(root);
    if (exact && queryFault != null) {
      throw queryFault;
    }
  }

  Map<KeySlice, Filter> filters() {
    return filters;
  }

  /**
   * Returns whether each branch has at most one condition on each key attribute, of a kind that a
   * query accepts. Otherwise DynamoDB scans, and our slices are wider than their branches.
   */
  boolean areExact() {
    return exact;
  }

  private Map<KeySlice, Filter> split(Syntax condition) {
    if (condition instanceof Syntax.And and) {
      return splitAll(and.parts());
    }
    if (!hasKeyCondition(condition)) {
      return Map.of(KeySlice.ALL, filter(condition));
    }
    Map<KeySlice, Filter> branches = new LinkedHashMap<>();
    if (condition instanceof Syntax.Or or) {
      or.parts().forEach(part -> split(part).forEach((keys, rest) -> add(branches, keys, rest)));
      return branches;
    }
    for (KeyAttribute attribute : keys) {
      for (RangeCondition range : where.conditionsOn(attribute, condition)) {
        if (!fits(attribute, range)) {
          return Map.of(KeySlice.ALL, new Filter.Of(condition));
        }
        add(branches, new KeySlice(Map.of(attribute, range)), new Filter.None());
      }
    }
    return branches;
  }

  private Map<KeySlice, Filter> splitAll(List<Syntax> parts) {
    Map<KeySlice, Filter> product = null;
    List<Syntax> common = new ArrayList<>();
    for (Syntax part : parts) {
      Map<KeySlice, Filter> branches = split(part);
      if (branches.size() == 1 && branches.get(KeySlice.ALL) instanceof Filter.Of(Syntax filter)) {
        common.add(filter);
      } else {
        product = product == null ? branches : intersect(product, branches);
      }
    }
    Map<KeySlice, Filter> rest =
        Map.of(
            KeySlice.ALL,
            common.isEmpty() ? new Filter.None() : new Filter.Of(new Syntax.And(common)));
    return product == null ? rest : common.isEmpty() ? product : intersect(product, rest);
  }

  private Map<KeySlice, Filter> intersect(Map<KeySlice, Filter> left, Map<KeySlice, Filter> right) {
    Map<KeySlice, Filter> product = new LinkedHashMap<>();
    left.forEach((a, first) ->
        right.forEach((b, second) -> {
          exact = exact && a.agreesWith(b);
          add(product, a.intersect(b), first.and(second));
        }));
    return product;
  }

  private static void add(Map<KeySlice, Filter> branches, KeySlice slice, Filter filter) {
    branches.merge(slice, filter, Filter::or);
    if (branches.size() > MAX_BRANCHES) {
      throw ServiceException.validation("Too many decomposed read operations for a given query.");
    }
  }

  private boolean hasKeyCondition(Syntax condition) {
    return keyOf(condition, false) != null;
  }

  /** Finds the attribute of a key condition, plain or else negated, among ANDs and ORs. */
  private @Nullable KeyAttribute keyOf(Syntax condition, boolean negated) {
    List<Syntax> parts =
        switch (condition) {
          case Syntax.And and -> and.parts();
          case Syntax.Or or -> or.parts();
          default -> List.of();
        };
    for (Syntax part : parts) {
      KeyAttribute found = keyOf(part, negated);
      if (found != null) {
        return found;
      }
    }
    if (negated) {
      return condition instanceof Syntax.Not not ? keyOf(not.part(), false) : null;
    }
    for (KeyAttribute attribute : keys) {
      if (!where.conditionsOn(attribute, condition).isEmpty()) {
        return attribute;
      }
    }
    return null;
  }

  /** DynamoDB overlooks a negated key condition inside an OR, and its query rejects the filter. */
  private Filter filter(Syntax condition) {
    KeyAttribute overlooked = condition instanceof Syntax.Or ? keyOf(condition, true) : null;
    if (overlooked == null) {
      exact = exact && WhereClause.attributesOf(condition).noneMatch(where.key()::contains);
    } else if (queryFault == null) {
      queryFault = KeyValidation.keyInFilter("Filter Expression", overlooked.name());
    }
    return new Filter.Of(condition);
  }

  /** Also rejects what is longer than any key: planning reads each operand hundreds of times. */
  private boolean fits(KeyAttribute attribute, RangeCondition range) {
    for (AttributeValue value : range.operands()) {
      if (value.type() != attribute.type()) {
        if (queryFault == null) {
          queryFault = WhereClause.wrongType(attribute, value);
        }
        return false;
      }
      if (!KeyValidation.fitsPartitionKey(value)) {
        KeyValidation.checkLength(where.key().partition().contains(attribute), value);
      }
    }
    return true;
  }
}
