package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.protocol.error.ServiceException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A SearchConditionExpression whose placeholders have been resolved. It has the grammar of a
 * filter, but only top-level attributes, and no functions except those that test for existence. The
 * rules and messages were observed in DynamoDB. Immutable and thread-safe.
 */
public final class SearchCondition {
  private static final int MAX_CONDITIONS = 50;

  private final ReferencedAttributes attributes;
  private final Set<String> names;
  private final DoubleFilter filter;

  /** The first operator that compares each attribute by order, in the order of the text. */
  private final Map<String, String> rangeOperators = new LinkedHashMap<>();

  /** The values that the whole expression requires attributes to equal. */
  private final Map<String, AttributeValue> equalities = new HashMap<>();

  SearchCondition(Syntax expression, Binding binding) {
    // The checks of every condition come first, and see the exact numbers.
    attributes = new Condition(ExpressionKind.SEARCH_CONDITION, expression, binding).attributes();
    names = Collections.unmodifiableSet(attributes.all());
    if (!attributes.nested().isEmpty()) {
      throw binding.invalid("Only top-level attributes are allowed");
    }
    int conditions = inspect(expression, true, binding);
    if (conditions > MAX_CONDITIONS) {
      throw binding.invalid(
          "The expression contains too many conditions; number of conditions: %s, maximum: %s"
              .formatted(conditions, MAX_CONDITIONS));
    }
    filter = new DoubleFilter(expression, binding);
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
      throw binding.invalid(
          "The function is not allowed in a search condition; function: " + call.function());
    } else if (part instanceof Syntax.In in) {
      inspect(in.operand(), false, binding);
      if (!in.candidates().stream().allMatch(Syntax.Value.class::isInstance)) {
        throw binding.invalid("The list of IN can contain only values");
      }
    } else if (part instanceof Syntax.Between between) {
      List<Syntax> operands = List.of(between.operand(), between.lower(), between.upper());
      inspect(operands, false, binding);
      addRange("BETWEEN", operands, binding);
    } else if (part instanceof Syntax.Comparison(String operator, Syntax left, Syntax right)) {
      inspect(List.of(left, right), false, binding);
      if (!Set.of("=", "<>").contains(operator)) {
        addRange(operator, List.of(left, right), binding);
      } else if (required && operator.equals("=")) {
        addEquality(left, right, binding);
        addEquality(right, left, binding);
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

  private void addRange(String operator, List<Syntax> operands, Binding binding) {
    for (Syntax operand : operands) {
      if (operand instanceof Syntax.Path path) {
        rangeOperators.putIfAbsent(binding.path(path).topLevel(), operator);
      }
    }
  }

  private void addEquality(Syntax left, Syntax right, Binding binding) {
    if (left instanceof Syntax.Path path && right instanceof Syntax.Value value) {
      equalities.put(binding.path(path).topLevel(), binding.value(value));
    }
  }

  /** Returns the attributes that the expression names, in its order. */
  public Set<String> attributes() {
    return names;
  }

  /**
   * Returns the exact value that the expression selects for a HASH attribute.
   *
   * @throws ServiceException VALIDATION unless it names the attribute once, in an equality that
   *     every result must satisfy
   */
  public AttributeValue valueOf(String hash) {
    int mentions = Collections.frequency(attributes.mentioned(), hash);
    if (mentions == 0) {
      throw ServiceException.validation(
          "SearchConditionExpression must have all HASH attributes in configured SearchSchema");
    }
    AttributeValue value = equalities.get(hash);
    if (value == null || mentions > 1) {
      throw ServiceException.validation(
          "SearchConditionExpression must use = on the HASH attribute, not inside OR or NOT; HASH"
              + " attribute: "
              + hash);
    }
    return value;
  }

  /** Throws VALIDATION for the first range on an attribute of the schema that is not a number. */
  public void checkRanges(List<KeyAttribute> searchSchema) {
    rangeOperators.forEach((name, operator) -> {
      for (KeyAttribute attribute : searchSchema) {
        if (attribute.name().equals(name) && attribute.type() != AttributeValue.Type.N) {
          throw ServiceException.validation(
              "SearchConditionExpression allows this operator only on Number (N) attributes;"
                  + " operator: %s, attribute: %s, attribute type: %s"
                      .formatted(operator, name, attribute.type()));
        }
      }
    });
  }

  /**
   * Evaluates the expression against canonical JSON, comparing numbers as doubles. The caller must
   * select the entries by the exact {@linkplain #valueOf HASH value}.
   *
   * @throws EvaluationTimeoutException if the deadline passes
   */
  public boolean test(Bytes item, Deadline deadline) {
    return test(CanonicalJson.attributes(item, names), deadline);
  }

  boolean test(Map<String, AttributeValue> item, Deadline deadline) {
    return filter.test(item, deadline);
  }
}
