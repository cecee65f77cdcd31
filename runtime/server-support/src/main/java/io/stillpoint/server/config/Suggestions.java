package io.stillpoint.server.config;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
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
    return question(typed, known).map("\n"::concat).orElse("");
  }

  /**
   * Returns a question that suggests the options nearest to an unknown argument, which may end in
   * {@code =VALUE}. It is empty if none is near.
   */
  public static Optional<String> forOption(String argument, Collection<String> options) {
    return question(argument.split("=", 2)[0], options);
  }

  private static Optional<String> question(String typed, Collection<String> known) {
    if (known.contains(typed) || typed.length() > MAX_NAME_LENGTH) {
      return Optional.empty();
    }
    NavigableMap<Integer, List<String>> byDistance =
        new TreeMap<>(
            known.stream()
                .collect(
                    Collectors.groupingBy(name ->
                        distance(typed.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT)))));
    boolean near =
        !byDistance.isEmpty() && byDistance.firstKey() <= Math.min(3, (typed.length() + 1) / 3);
    return near
        ? Optional.of(
            byDistance.firstEntry().getValue().stream()
                .limit(MAX_SUGGESTIONS)
                .collect(Collectors.joining(" or ", "Did you mean ", "?")))
        : Optional.empty();
  }

  /** Returns the optimal string alignment distance, in which swapped neighbors are one edit. */
  public static int distance(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    edits[0] = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 1; i <= from.length(); i++) {
      edits[i][0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int substitution = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(substitution, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        boolean swapped =
            i > 1
                && j > 1
                && from.charAt(i - 1) == to.charAt(j - 2)
                && from.charAt(i - 2) == to.charAt(j - 1);
        if (swapped) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}
