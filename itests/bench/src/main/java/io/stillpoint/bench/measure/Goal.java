package io.stillpoint.bench.measure;

import java.util.Locale;

/**
 * A performance target for the median of a set of samples.
 *
 * @param metric the name of the measured quantity
 * @param unit the text that follows a number, such as {@code " ms"} or {@code "x JDBC copy"}
 * @param bound the target value, inclusive
 * @param atLeast true for a lower bound, false for an upper bound
 */
public record Goal(String metric, String unit, double bound, boolean atLeast) {
  /** Creates a lower bound on the ratio to a baseline. */
  public static Goal atLeast(String metric, String baseline, double bound) {
    return new Goal(metric, "x " + baseline, bound, true);
  }

  /** Creates an upper bound in the given unit. */
  public static Goal atMost(String metric, String unit, double bound) {
    return new Goal(metric, " " + unit, bound, false);
  }

  public boolean isMetBy(Samples measured) {
    return atLeast ? measured.median() >= bound : measured.median() <= bound;
  }

  /** Formats the median, range, target and result as one line. */
  public String verdict(Samples measured) {
    return String.format(
        Locale.ROOT,
        "%s %s%s (min %s, max %s; goal %s%s) %s",
        metric,
        formatNumber(measured.median()),
        unit,
        formatNumber(measured.min()),
        formatNumber(measured.max()),
        atLeast ? "" : "at most ",
        formatNumber(bound),
        isMetBy(measured) ? "ok" : "MISSED");
  }

  /** Rounds to about three digits; the measurements are no more precise than that. */
  static String formatNumber(double value) {
    int decimals = value >= 100 ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%." + decimals + "f", value);
  }
}
