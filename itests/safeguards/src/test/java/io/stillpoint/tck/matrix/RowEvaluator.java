package io.stillpoint.tck.matrix;

import java.util.Map;

/** Compares a row's observations with its expectations. */
final class RowEvaluator {
  private RowEvaluator() {}

  enum Verdict {
    MATCH,
    MISMATCH,
    /** A control did not show the expected failure, so the row it accompanies proves nothing. */
    INCONCLUSIVE,
    /** The row disrupts the database server, and the server is not dedicated to this run. */
    NOT_RUN
  }

  /** Returns the verdict. Missing or additional observations never match. */
  static Verdict evaluate(Row row, Map<String, String> observations) {
    boolean matches = row.expected().keySet().equals(observations.keySet());
    for (Map.Entry<String, String> expected : row.expected().entrySet()) {
      String actual = observations.get(expected.getKey());
      matches &= actual != null && meets(expected.getValue(), actual);
    }
    if (matches) {
      return Verdict.MATCH;
    }
    return row.isControl() ? Verdict.INCONCLUSIVE : Verdict.MISMATCH;
  }

  private static boolean meets(String expected, String actual) {
    if (expected.startsWith(">=")) {
      return number(actual) >= number(expected.substring(2));
    } else if (expected.startsWith(">")) {
      return number(actual) > number(expected.substring(1));
    } else if (expected.startsWith("<")) {
      return number(actual) < number(expected.substring(1));
    }
    return expected.equals(actual);
  }

  /** Parses a number. Returns NaN for other text, so that every comparison fails. */
  private static double number(String text) {
    try {
      return Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }
}
