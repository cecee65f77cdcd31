package io.stillpoint.support.config;

import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Suggests corrections for a mistyped name. */
public final class Suggestions {
  private static final int MAX_SUGGESTIONS = 3;
  private static final int MAX_NAME_LENGTH = 255;

  private Suggestions() {}

  /**
   * Returns a new line that suggests the nearest known names. It is empty if the typed one is
   * known, or none is near.
   */
  public static String lineFor(String typed, List<String> known) {
    if (known.contains(typed) || typed.length() > MAX_NAME_LENGTH) {
      return "";
    }
    NavigableMap<Integer, List<String>> byDistance =
        new TreeMap<>(
            known.stream()
                .collect(
                    Collectors.groupingBy(
                        name ->
                            distance(
                                typed.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT)))));
    boolean near =
        !byDistance.isEmpty() && byDistance.firstKey() <= Math.min(3, (typed.length() + 1) / 3);
    return near
        ? byDistance.firstEntry().getValue().stream()
            .limit(MAX_SUGGESTIONS)
            .collect(Collectors.joining(" or ", "\nDid you mean ", "?"))
        : "";
  }

  /** Returns the Levenshtein distance. */
  private static int distance(String from, String to) {
    int[] previous = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 1; i <= from.length(); i++) {
      int[] row = new int[previous.length];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int substitution = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(substitution, Math.min(previous[j], row[j - 1]) + 1);
      }
      previous = row;
    }
    return previous[to.length()];
  }
}
