package io.stillpoint.protocol.validation;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.NumberRangeException;
import java.util.List;

/**
 * What is wrong with a request, before {@link OlderLayer} or {@link NewerLayer} puts it into words.
 * An error that has one sentence in both layers needs no fault: it is a plain ValidationException.
 */
public sealed interface Fault {
  /** Members that break the constraints of their shape, in the shape's order. Never empty. */
  record Violations(List<Violation> all) implements Fault {}

  /** An invalid value in ExpressionAttributeValues. */
  record InPlaceholder(String placeholder, Fault fault) implements Fault {}

  /** An invalid value in ExclusiveStartKey. */
  record InStartKey(Fault fault) implements Fault {}

  /** An attribute value that does not have exactly one data type. */
  record DataTypes(int count) implements Fault {}

  /** The text of a number that cannot be parsed. */
  record NotNumeric(String text) implements Fault {}

  /** The text of a number that cannot be stored. */
  record NumberOutOfRange(String text, NumberRangeException.Reason reason) implements Fault {}

  /** A set without elements. */
  record EmptySet(AttributeValue.Type type) implements Fault {}

  /** A set with a repeated element, and all its elements as they were sent. */
  record Duplicates(AttributeValue.Type type, List<String> elements) implements Fault {}

  /** ExpressionAttributeValues in a request that has none of the given parameters. */
  record ValuesWithoutExpression(List<String> parameters) implements Fault {}

  /** An expression of more bytes than the limit. */
  record OversizedExpression(String parameter, int bytes) implements Fault {}

  /** A Segment that is not less than TotalSegments. */
  record SegmentOutOfRange(long segment, long total) implements Fault {}

  /** The faults that quote nothing from the request. */
  enum Simple implements Fault {
    /** A value with too many levels of maps and lists. */
    TOO_DEEP,
    EMPTY_ATTRIBUTE_NAME,
    OVERSIZED_ATTRIBUTE_NAME,
    /** The value {@code {"NULL": false}}. */
    NULL_IS_FALSE,
    NULL_IN_SET,
    /** {@code Select=SPECIFIC_ATTRIBUTES} without the attributes. */
    MISSING_PROJECTION,
    /** An element of TransactItems that has no action. */
    MISSING_ACTION
  }
}
