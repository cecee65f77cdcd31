package io.stillpoint.protocol.validation;

import io.stillpoint.protocol.json.Json;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** Converts JSON numbers to {@code long} in bounded time, however large their exponent. */
public final class WholeNumber {
  /** Maximum characters of a number, which bounds the time to parse it. */
  private static final int MAX_LENGTH = 64;

  private static final BigDecimal MIN = BigDecimal.valueOf(Long.MIN_VALUE);
  private static final BigDecimal MAX = BigDecimal.valueOf(Long.MAX_VALUE);

  private WholeNumber() {}

  /**
   * Returns the number rounded down and clamped to the range of a long, so that a Limit of {@code
   * 1E+20} is no limit, as in DynamoDB. Returns null if the text or the exponent is too long.
   */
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
    return value.max(MIN).min(MAX).setScale(0, RoundingMode.FLOOR).longValueExact();
  }
}
