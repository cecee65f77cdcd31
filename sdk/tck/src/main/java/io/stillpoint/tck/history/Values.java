package io.stillpoint.tck.history;

import java.math.BigDecimal;
import java.util.Set;

/**
 * Encodes attribute values as strings: the DynamoDB type, a colon and the value in canonical form.
 * Two strings are equal exactly when DynamoDB considers the values equal. Examples: {@code S:blue},
 * {@code N:17}, {@code B:AAE=}.
 */
public final class Values {
  private static final Set<String> TYPES =
      Set.of("S", "N", "B", "BOOL", "NULL", "SS", "NS", "BS", "L", "M");

  private Values() {}

  /** Encodes a string. */
  public static String s(String value) {
    return "S:" + value;
  }

  /** Encodes an integer. */
  public static String n(long value) {
    return "N:" + value;
  }

  /** Encodes a number in {@link BigDecimal} syntax; both 1e3 and 1000.0 become {@code N:1000}. */
  public static String number(String text) {
    BigDecimal value = new BigDecimal(text);
    return "N:" + (value.signum() == 0 ? "0" : value.stripTrailingZeros().toPlainString());
  }

  /** Adds two encoded numbers. */
  static String sum(String left, String right) {
    if (!isNumber(left) || !isNumber(right)) {
      throw new IllegalArgumentException("ADD needs two numbers, not " + left + " and " + right);
    }
    return number(decimal(left).add(decimal(right)).toString());
  }

  public static boolean isNumber(String value) {
    return value.startsWith("N:");
  }

  /**
   * Returns the DynamoDB type of an encoded value, such as {@code S}.
   *
   * @throws IllegalArgumentException if the value has no valid type prefix
   */
  public static String type(String value) {
    int colon = value.indexOf(':');
    if (colon < 0 || !TYPES.contains(value.substring(0, colon))) {
      throw new IllegalArgumentException(
          "Not a typed value: '" + value + "'; write S:" + value + " for a string");
    }
    return value.substring(0, colon);
  }

  /** Decodes a number. */
  public static BigDecimal decimal(String number) {
    return new BigDecimal(number.substring(2));
  }
}
