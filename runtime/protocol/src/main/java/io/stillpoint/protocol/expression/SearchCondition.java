package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.protocol.error.ServiceException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A SearchConditionExpression whose placeholders have been resolved. It has the grammar of a
 * filter, but only top-level attributes, and no functions except those that test for existence.
 * Immutable and thread-safe.
 */
public final class SearchCondition {
  /** Observed in DynamoDB. */
  private static final int MAX_CONDITIONS = 50;

  private final Condition filter;

  /** The attributes that the expression compares by order. */
  private final Set<String> ordered = new HashSet<>();

  /** The values that the whole expression requires attributes to equal. */
  private final Map<String, AttributeValue> equalities = new HashMap<>();

  SearchCondition(Syntax expression, Binding binding) {
    filter = new Condition(ExpressionKind.SEARCH_CONDITION, expression, binding);
    if (!filter.attributes().nested().isEmpty()) {
      throw binding.invalid("Only top-level attributes are allowed");
    }
    if (inspect(expression, true, binding) > MAX_CONDITIONS) {
      throw binding.invalid("The expression has more than " + MAX_CONDITIONS + " conditions");
    }
  }

  /**
   * Checks the operators of a part, records its equalities, and returns its number of conditions.
   *
   * @param required whether the part holds whenever the whole expression does
   */
  private int inspect(Syntax part, boolean required, Binding binding) {
    if (part instanceof Syntax.And and) {
      return inspect(and.parts(), required, binding);
    } else if (part instanceof Syntax.Or or) {
      return inspect(or.parts(), false, binding);
    } else if (part instanceof Syntax.Not not) {
      return inspect(not.part(), false, binding);
    } else if (part instanceof Syntax.Call call && !call.function().endsWith("_exists")) {
      throw invalidComparator();
    } else if (part instanceof Syntax.In in) {
      inspect(in.operand(), false, binding);
      if (!in.candidates().stream().allMatch(Syntax.Value.class::isInstance)) {
        throw binding.invalid("The list of IN can contain only values");
      }
    } else if (part instanceof Syntax.Between between) {
      addOrdered(List.of(between.operand(), between.lower(), between.upper()), binding);
    } else if (part instanceof Syntax.Comparison comparison) {
      if (!Set.of("=", "<>").contains(comparison.operator())) {
        addOrdered(List.of(comparison.left(), comparison.right()), binding);
      }
      inspect(List.of(comparison.left(), comparison.right()), false, binding);
      if (required && comparison.operator().equals("=")) {
        addEquality(comparison.left(), comparison.right(), binding);
        addEquality(comparison.right(), comparison.left(), binding);
      }
    }
    return 1;
  }

  private int inspect(List<Syntax> parts, boolean required, Binding binding) {
    int conditions = 0;
    for (Syntax part : parts) {
      conditions += inspect(part, required, binding);
    }
    return conditions;
  }

  private void addOrdered(List<Syntax> operands, Binding binding) {
    inspect(operands, false, binding);
    for (Syntax operand : operands) {
      if (operand instanceof Syntax.Path path) {
        ordered.add(binding.path(path).topLevel());
      }
    }
  }

  /**
   * Throws VALIDATION if the expression applies a range to an attribute that is not a number, as
   * DynamoDB is reported to.
   */
  public void checkComparators(KeyAttribute attribute) {
    if (attribute.type() != AttributeValue.Type.N && ordered.contains(attribute.name())) {
      throw invalidComparator();
    }
  }

  private void addEquality(Syntax left, Syntax right, Binding binding) {
    if (left instanceof Syntax.Path path && right instanceof Syntax.Value value) {
      equalities.put(binding.path(path).topLevel(), binding.value(value));
    }
  }

  /** Returns the whole expression as a predicate. */
  public Condition filter() {
    return filter;
  }

  /**
   * Returns the value that the expression selects for a HASH attribute, or null if it does not name
   * the attribute.
   *
   * @throws ServiceException VALIDATION if it names the attribute in any other way than in one
   *     equality that every result must satisfy
   */
  public @Nullable AttributeValue valueOf(String hash) {
    int mentions = Collections.frequency(filter.attributes().mentioned(), hash);
    if (mentions > (equalities.containsKey(hash) ? 1 : 0)) {
      throw invalidComparator();
    }
    return equalities.get(hash);
  }

  private static ServiceException invalidComparator() {
    return ExpressionKind.SEARCH_CONDITION.invalid(
        "Invalid comparator used in SearchConditionExpression");
  }
}
