package io.stillpoint.protocol.validation;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.NumberRangeException.Reason;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Words faults as DynamoDB's older validation layer does. That layer serves table operations,
 * PartiQL, and the requests that the {@link NewerLayer} cannot read.
 */
final class OlderLayer {
  static final String INVALID = "One or more parameter values were invalid: ";
  static final String NOT_NUMERIC = "The parameter cannot be converted to a numeric value";
  static final String FAILED = " failed to satisfy constraint: ";
  static final String VALUES_WITHOUT_EXPRESSION =
      "ExpressionAttributeValues can only be specified when using expressions";
  static final String SEGMENT_OUT_OF_RANGE =
      "The Segment parameter is zero-based and must be less than parameter TotalSegments";

  private OlderLayer() {}

  static String describe(Fault fault) {
    return switch (fault) {
      case Fault.Violations(var all) -> envelope(reported(all).map(OlderLayer::describe).toList());
      case Fault.InPlaceholder(var placeholder, var inner) ->
          inner == Fault.Simple.OVERSIZED_ATTRIBUTE_NAME
              ? describe(inner)
              : "ExpressionAttributeValues contains invalid value: %s for key %s"
                  .formatted(describe(inner), placeholder);
      case Fault.InStartKey(var inner) ->
          (namesStartKey(inner) ? KeyValidation.START_KEY + ": " : "") + describe(inner);
      case Fault.DataTypes(var count) ->
          "Supplied AttributeValue %s, must contain exactly one of the supported datatypes"
              .formatted(count == 0 ? "is empty" : "has more than one datatypes set");
      case Fault.NotNumeric(var text) -> text.isEmpty() ? NOT_NUMERIC : NOT_NUMERIC + ": " + text;
      case Fault.NumberOutOfRange(var text, var reason) -> outOfRange(text, reason);
      case Fault.EmptySet(var type) -> INVALID + emptySet(type);
      case Fault.Duplicates(var type, var elements) ->
          type == AttributeValue.Type.NS
              ? "Input collection contains duplicates"
              : duplicates(type, elements.toString());
      case Fault.ValuesWithoutExpression(var parameters) ->
          VALUES_WITHOUT_EXPRESSION
              + ": "
              + String.join(" and ", parameters)
              + (parameters.size() > 1 ? " are null" : " is null");
      case Fault.OversizedExpression(var parameter, var bytes) ->
          oversized(parameter)
              + (parameter.equals("ConditionExpression") ? " expression size: " + bytes : "");
      case Fault.SegmentOutOfRange(var segment, var total) ->
          SEGMENT_OUT_OF_RANGE
              + ": Segment: "
              + segment
              + " is not less than TotalSegments: "
              + total;
      case Fault.Simple simple -> describe(simple);
    };
  }

  private static String describe(Fault.Simple fault) {
    return switch (fault) {
      case TOO_DEEP -> JsonReader.TOO_DEEP;
      case EMPTY_ATTRIBUTE_NAME -> "Empty attribute name";
      case OVERSIZED_ATTRIBUTE_NAME -> "Attribute name is too large, must be less than 65536 bytes";
      case NULL_IS_FALSE -> INVALID + "Null attribute value types must have the value of true";
      case NULL_IN_SET -> INVALID + "An element of a set may not be null";
      case MISSING_PROJECTION ->
          "Must specify the AttributesToGet or ProjectionExpression when choosing to get"
              + " SPECIFIC_ATTRIBUTES";
      case MISSING_ACTION ->
          "Invalid Request: TransactWriteRequest should contain Delete or Put or Update request";
    };
  }

  static String describe(Violation violation) {
    Json value = violation.value();
    String path = violation.path().fields();
    String echo =
        value == null ? "null" : "'" + ErrorValueFormatter.format(value, violation.shape()) + "'";
    return "Value " + echo + " at '" + path + "'" + FAILED + violation.constraint().message();
  }

  /** Joins errors after a prefix such as {@code 2 validation errors detected: }. */
  static String envelope(List<String> errors) {
    return errors.size()
        + (errors.size() == 1 ? " validation error" : " validation errors")
        + " detected: "
        + String.join("; ", errors);
  }

  /** Table names are examined only once all other constraints hold, and in UTF-16 units. */
  private static Stream<Violation> reported(List<Violation> all) {
    if (!all.stream().allMatch(violation -> violation.is(Constraint.Kind.TABLE_NAME))) {
      return all.stream().filter(violation -> !violation.is(Constraint.Kind.TABLE_NAME));
    }
    return all.stream()
        .flatMap(violation -> {
          String name = ((Json.Str) requireNonNull(violation.value())).value();
          return Constraint.brokenByName(name, name.length()).stream().map(violation::of);
        });
  }

  private static boolean namesStartKey(Fault fault) {
    return fault instanceof Fault.DataTypes
        || (fault instanceof Fault.EmptySet(var type) && type != AttributeValue.Type.NS)
        || fault == Fault.Simple.NULL_IS_FALSE
        || fault == Fault.Simple.NULL_IN_SET;
  }

  /** This layer computes a number's scale and magnitude in 32 bits, and the magnitude wraps. */
  private static String outOfRange(String text, Reason reason) {
    int mark = text.toLowerCase(Locale.ROOT).indexOf('e');
    if (mark < 0) {
      return outOfRange(reason);
    }
    String mantissa = text.substring(0, mark);
    int fraction = mantissa.contains(".") ? mark - mantissa.indexOf('.') - 1 : 0;
    int precision = mantissa.replace(".", "").replaceFirst("^[-+]?0*", "").length();
    try {
      int scale = Math.subtractExact(fraction, Integer.parseInt(text.substring(mark + 1)));
      return outOfRange((long) precision - scale > Integer.MAX_VALUE ? Reason.UNDERFLOW : reason);
    } catch (NumberFormatException | ArithmeticException e) {
      return NOT_NUMERIC + ": " + text;
    }
  }

  static String outOfRange(Reason reason) {
    return switch (reason) {
      case OVERFLOW ->
          "Number overflow. Attempting to store a number with magnitude larger than supported range";
      case UNDERFLOW ->
          "Number underflow. Attempting to store a number with magnitude smaller than supported"
              + " range";
      case PRECISION -> "Attempting to store more than 38 significant digits in a Number";
    };
  }

  private static String emptySet(AttributeValue.Type type) {
    return type == AttributeValue.Type.BS
        ? "Binary sets should not be empty"
        : "An %s set  may not be empty"
            .formatted(type == AttributeValue.Type.SS ? "string" : "number");
  }

  static String duplicates(AttributeValue.Type type, String elements) {
    return INVALID
        + "Input collection "
        + elements
        + (type == AttributeValue.Type.BS ? "of type BS" : "")
        + " contains duplicates.";
  }

  static String oversized(String parameter) {
    return "Invalid " + parameter + ": Expression size has exceeded the maximum allowed size;";
  }
}
