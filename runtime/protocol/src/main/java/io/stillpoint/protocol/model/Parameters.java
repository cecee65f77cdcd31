package io.stillpoint.protocol.model;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.ConstraintCheck;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.TypeCheck;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates and decodes parameters that several item operations share. */
final class Parameters {
  private Parameters() {}

  /**
   * Checks that a request does not mix expressions with legacy parameters, and sends placeholders
   * only together with an expression.
   *
   * @param expressions the operation's expression parameters, in the order of DynamoDB's error
   *     message
   * @param legacy the legacy parameters that the expressions replace
   */
  static void checkExpressions(Input input, List<String> expressions, List<String> legacy) {
    // The common valid cases: no placeholders without an expression, and no legacy parameters with
    // one.
    boolean values = input.has("ExpressionAttributeValues");
    if (hasNone(input, expressions)
        ? !values && !input.has("ExpressionAttributeNames")
        : hasNone(input, legacy) && !(values && input.has("ProjectionExpression"))) {
      return;
    }
    List<String> given = expressions.stream().filter(input::has).toList();
    if (!given.isEmpty()) {
      List<String> legacyGiven = legacy.stream().filter(input::has).toList();
      // KeyConditions may accompany the expressions that are older than KeyConditionExpression.
      boolean allowed =
          legacyGiven.equals(List.of("KeyConditions")) && !input.has("KeyConditionExpression");
      if (!legacyGiven.isEmpty() && !allowed) {
        throw mixedStyles(legacyGiven, given);
      }
    } else if (input.has("ExpressionAttributeNames")) {
      throw Input.invalid("ExpressionAttributeNames can only be specified when using expressions");
    }
    List<String> withValues =
        expressions.stream().filter(name -> !name.equals("ProjectionExpression")).toList();
    if (!withValues.isEmpty()
        && input.has("ExpressionAttributeValues")
        && withValues.stream().noneMatch(input::has)) {
      throw new FaultException(new Fault.ValuesWithoutExpression(withValues));
    }
  }

  static ServiceException mixedStyles(List<String> legacy, List<String> expressions) {
    return Input.invalid(
        "Can not use both expression and non-expression parameters in the same request:"
            + " Non-expression parameters: {"
            + String.join(", ", legacy)
            + "} Expression parameters: {"
            + String.join(", ", expressions)
            + "}");
  }

  /** Validates like {@link Input#validate}, but first requires RequestItems. */
  static Input validateBatch(Json.Obj request, Shape.Struct shape, String operation) {
    TypeCheck.check(request, shape);
    if (request.get("RequestItems") == null) {
      throw Input.invalid("The requestItems parameter is required for " + operation);
    }
    ConstraintCheck.check(request, shape);
    return new Input(request);
  }

  /** Returns ProjectionExpression or the translation of AttributesToGet, or null for neither. */
  static @Nullable Expression projection(Input input) {
    List<String> names = input.textList("AttributesToGet");
    if (names == null) {
      return Expression.of(input.text("ProjectionExpression"));
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw ServiceException.invalidParameter("Duplicate value in attribute name: " + name);
      }
    }
    return new Expression.Tree(
        new Syntax.Projected(names.stream().map(Parameters::legacyPath).toList()));
  }

  /** Checks that the elements of a list member match a pattern and are distinct. */
  static void checkNames(String member, List<String> names, Pattern valid) {
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!valid.matcher(name).matches()) {
        throw ServiceException.invalidParameter(
            "Each element of " + member + " must satisfy regular expression pattern: " + valid);
      }
      if (!seen.add(name)) {
        throw ServiceException.invalidParameter("Duplicate element in " + member + ": " + name);
      }
    }
  }

  /** Validates an attribute name of a legacy parameter, in which dots and brackets are literal. */
  static Syntax.Path legacyPath(String name) {
    AttributeValues.checkName(name, true);
    return Syntax.Path.of(name);
  }

  private static boolean hasNone(Input input, List<String> parameters) {
    for (String parameter : parameters) {
      if (input.has(parameter)) {
        return false;
      }
    }
    return true;
  }

  /** Rejects the request if it contains one of the given unsupported parameters. */
  static void rejectIfPresent(Input input, String... parameters) {
    for (String parameter : parameters) {
      if (input.has(parameter)) {
        throw unsupported(parameter);
      }
    }
  }

  static RuntimeException unsupported(String parameter) {
    return ServiceException.invalidParameter(parameter + " is not supported by this version");
  }

  static ReturnConsumedCapacity consumedCapacity(Input input) {
    return input.enumValue(
        "ReturnConsumedCapacity", ReturnConsumedCapacity.class, ReturnConsumedCapacity.NONE);
  }

  static ReturnItemCollectionMetrics collectionMetrics(Input input) {
    return input.enumValue(
        "ReturnItemCollectionMetrics",
        ReturnItemCollectionMetrics.class,
        ReturnItemCollectionMetrics.NONE);
  }

  static ReturnValuesOnConditionCheckFailure onConditionCheckFailure(Input input) {
    return input.enumValue(
        "ReturnValuesOnConditionCheckFailure",
        ReturnValuesOnConditionCheckFailure.class,
        ReturnValuesOnConditionCheckFailure.NONE);
  }

  /**
   * Decodes Select, or returns null if it is absent. SPECIFIC_ATTRIBUTES requires a projection, and
   * every other value forbids one (API Reference, Query).
   */
  static @Nullable Select select(Input input) {
    Select select = input.enumValue("Select", Select.class);
    String parameter = input.has("AttributesToGet") ? "AttributesToGet" : "ProjectionExpression";
    boolean projection = input.has(parameter);
    if (projection && select != null && select != Select.SPECIFIC_ATTRIBUTES) {
      throw Input.invalid(
          "Cannot specify the "
              + parameter
              + " when choosing to get "
              + (select == Select.COUNT ? "only the Count" : select.name()));
    }
    if (!projection && select == Select.SPECIFIC_ATTRIBUTES) {
      throw new FaultException(Fault.Simple.MISSING_PROJECTION);
    }
    if (select == Select.ALL_PROJECTED_ATTRIBUTES && !input.has("IndexName")) {
      // DynamoDB uses this wording for Scan as well.
      throw Input.invalid(
          "ALL_PROJECTED_ATTRIBUTES can be used only when Querying using an IndexName");
    }
    return select;
  }

  /** Checks that a batch does not list a table twice, once by name and once by ARN. */
  static void checkDistinct(List<TableRef> tables) {
    if (tables.stream().map(TableRef::name).distinct().count() < tables.size()) {
      throw ServiceException.invalidParameter("a table is named twice");
    }
  }

  /** Checks that an item is at most 400 KB, including attribute names. */
  static void checkSize(Map<String, AttributeValue> item) {
    if (ItemSize.of(item) > ItemSize.MAX_ITEM_SIZE) {
      throw Input.invalid("Item size has exceeded the maximum allowed size");
    }
  }

  /** Decodes ExclusiveStartKey, or returns null if it is absent. */
  static @Nullable Map<String, AttributeValue> startKey(Input input) {
    try {
      return input.attributes("ExclusiveStartKey");
    } catch (FaultException e) {
      throw new FaultException(new Fault.InStartKey(e.fault()));
    }
  }
}
