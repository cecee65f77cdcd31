package io.stillpoint.protocol.partiql;

/**
 * A well-formed number as {@link java.math.BigDecimal} would read it. DynamoDB reads PartiQL's
 * numbers with that class, which takes quadratic time for a long text.
 */
record DecimalText(String text) {
  /** Lies beyond every exponent that a text can bring back into the range of an int. */
  private static final long HUGE_EXPONENT = 1L << 40;

  /** Returns whether both the exponent and the scale fit an int. */
  boolean isConvertible() {
    return fitsInt(exponent()) && fitsInt(scale());
  }

  private long scale() {
    String mantissa = mantissa();
    int point = mantissa.indexOf('.');
    return (point < 0 ? 0 : mantissa.length() - point - 1) - exponent();
  }

  private String mantissa() {
    int marker = Math.max(text.indexOf('e'), text.indexOf('E'));
    return marker < 0 ? text : text.substring(0, marker);
  }

  private long exponent() {
    long sign = 1;
    long value = 0;
    for (int i = mantissa().length() + 1; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '-') {
        sign = -1;
      } else if (c != '+') {
        value = Math.min(HUGE_EXPONENT, value * 10 + (c - '0'));
      }
    }
    return sign * value;
  }

  private static boolean fitsInt(long value) {
    return value >= Integer.MIN_VALUE && value <= Integer.MAX_VALUE;
  }
}
