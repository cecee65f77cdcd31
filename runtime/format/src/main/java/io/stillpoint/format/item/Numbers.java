package io.stillpoint.format.item;

import java.math.BigDecimal;

/**
 * Parses, validates and formats DynamoDB numbers. A number has up to 38 significant digits and is
 * zero or has a magnitude from 1E-130 to 9.99…E125 (Amazon DynamoDB Developer Guide, "Data types:
 * Number"; DDB-8).
 */
public final class Numbers {
  /** The maximum number of significant digits. */
  public static final int MAX_PRECISION = 38;

  /** The largest exponent in scientific notation. */
  public static final int MAX_EXPONENT = 125;

  /** The smallest exponent in scientific notation. */
  public static final int MIN_EXPONENT = -130;

  /**
   * Longer mantissas are trimmed as text first, because BigDecimal takes quadratic time to strip
   * zeros. A stored 1E125 has 125 of them.
   */
  private static final int MAX_DIRECT_PARSE_DIGITS = 64;

  private Numbers() {}

  /**
   * Parses and normalizes a number. Takes time linear in the text's length, however large the
   * exponent.
   *
   * @throws NumberFormatException if the text is not a number
   * @throws NumberRangeException if the number exceeds DynamoDB's precision or range
   */
  public static BigDecimal parse(String text) {
    int length = text.length();
    int i = 0;
    if (i < length && (text.charAt(i) == '-' || text.charAt(i) == '+')) {
      i++;
    }
    int digits = 0;
    int mantissaEnd = i;
    boolean point = false;
    for (; mantissaEnd < length; mantissaEnd++) {
      char c = text.charAt(mantissaEnd);
      if (c >= '0' && c <= '9') {
        digits++;
      } else if (c == '.' && !point) {
        point = true;
      } else {
        break;
      }
    }
    if (digits == 0) {
      throw new NumberFormatException("no digits");
    }
    int exponent = 0;
    if (mantissaEnd < length) {
      if (Character.toLowerCase(text.charAt(mantissaEnd)) != 'e') {
        throw new NumberFormatException("unexpected character");
      }
      exponent = parseExponent(text, mantissaEnd + 1);
    }
    String mantissa = text.substring(0, mantissaEnd);
    return digits <= MAX_DIRECT_PARSE_DIGITS
        ? checkAndScale(new BigDecimal(mantissa), exponent)
        : parseLongMantissa(mantissa, exponent);
  }

  /** Checks the range on the text, then converts only the significant digits. */
  private static BigDecimal parseLongMantissa(String mantissa, int exponent) {
    int point = mantissa.indexOf('.');
    String digits = mantissa.replaceAll("[^0-9]", "");
    int whole = point < 0 ? digits.length() : point - (mantissa.length() - 1 - digits.length());
    int first = 0;
    while (first < digits.length() && digits.charAt(first) == '0') {
      first++;
    }
    if (first == digits.length()) {
      return checkAndScale(BigDecimal.ZERO, exponent);
    }
    int last = digits.length() - 1;
    while (digits.charAt(last) == '0') {
      last--;
    }
    long power = (long) whole - first - 1 + exponent;
    checkRange(power, last - first + 1);
    BigDecimal value =
        new BigDecimal(digits.substring(first, last + 1))
            .scaleByPowerOfTen((int) power - (last - first));
    return mantissa.charAt(0) == '-' ? value.negate() : value;
  }

  private static void checkRange(long power, int precision) {
    if (power > MAX_EXPONENT) {
      throw new NumberRangeException(NumberRangeException.Reason.OVERFLOW);
    }
    if (power < MIN_EXPONENT) {
      throw new NumberRangeException(NumberRangeException.Reason.UNDERFLOW);
    }
    if (precision > MAX_PRECISION) {
      throw new NumberRangeException(NumberRangeException.Reason.PRECISION);
    }
  }

  /** Parses an exponent of at most 64 bits, as DynamoDB does, and clamps it to ±1,000,000. */
  private static int parseExponent(String text, int start) {
    for (int i = start; i < text.length(); i++) {
      // Long.parseLong would accept the digits of other scripts.
      if (text.charAt(i) > '9') {
        throw new NumberFormatException("unexpected character");
      }
    }
    return Math.clamp(Long.parseLong(text, start, text.length(), 10), -1_000_000, 1_000_000);
  }

  private static BigDecimal checkAndScale(BigDecimal mantissa, int exponent) {
    if (mantissa.signum() == 0) {
      // DynamoDB rejects 0e126 and 0e-131.
      checkRange(exponent, 1);
      return BigDecimal.ZERO;
    }
    BigDecimal stripped = mantissa.stripTrailingZeros();
    checkRange((long) stripped.precision() - stripped.scale() - 1 + exponent, stripped.precision());
    return stripped.scaleByPowerOfTen(exponent);
  }

  /**
   * Checks a number's range and strips its trailing zeros.
   *
   * @throws NumberRangeException as for {@link #parse}
   */
  public static BigDecimal normalize(BigDecimal value) {
    return checkAndScale(value, 0);
  }

  /**
   * Formats a number without an exponent, as GetItem returns it.
   *
   * @param value a number within DynamoDB's range
   */
  public static String format(BigDecimal value) {
    return value.signum() == 0 ? "0" : value.stripTrailingZeros().toPlainString();
  }
}
