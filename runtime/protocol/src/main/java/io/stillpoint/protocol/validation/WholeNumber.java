package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.json.Json;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Converts JSON numbers to {@code long} in bounded time, however large their exponent. */
public final class WholeNumber {
  /** Maximum characters of a number. A longer one fits a long only if it is padded with zeros. */
  private static final int MAX_LENGTH = 64;

  private WholeNumber() {}

  /** Returns the number rounded down, as DynamoDB does, or null if it does not fit a long. */
  public static @Nullable Long of(Json.Num number) {
    if (number.text().length() > MAX_LENGTH) {
      return null;
    }
    BigDecimal value;
    try {
      value = new BigDecimal(number.text());
    } catch (NumberFormatException e) {
      return null;
    }
    long magnitude = (long) value.precision() - value.scale();
    if (value.signum() == 0 || magnitude < -MAX_LENGTH) {
      return value.signum() < 0 ? -1L : 0L;
    }
    if (magnitude > 19) {
      return null;
    }
    try {
      return value.setScale(0, RoundingMode.FLOOR).longValueExact();
    } catch (ArithmeticException e) {
      return null;
    }
  }
}
