package io.stillpoint.console.command;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Relates what an operator has typed to the names that exist. */
public final class CommandNames {
  /** The former names of commands, which scripts may still use. */
  private static final Map<String, String> ALIASES =
      Map.of(
          "backend:swap",
          "swap:start",
          "backend:recover",
          "table:recover",
          "backend:accept",
          "instance:accept",
          "backend:copy",
          "instance:copy",
          "backend:diag",
          "instance:diag",
          "backend:info",
          "instance:info",
          "backend:quarantine",
          "instance:quarantine");

  private static final int MAX_SUGGESTIONS = 3;
  private static final int MAX_NAME_LENGTH = 255;

  private CommandNames() {}

  /** Returns the name of the command that an alias stands for. Any other name stays as it is. */
  static String resolve(String name) {
    return ALIASES.getOrDefault(name, name);
  }

  /** Returns a command's name and its aliases. */
  public static List<String> withAliases(String name) {
    return Stream.concat(
            Stream.of(name), ALIASES.keySet().stream().filter(alias -> resolve(alias).equals(name)))
        .toList();
  }

  /**
   * Returns a new line that suggests the nearest known names. It is empty if the typed one is
   * known, or none is near.
   */
  static String suggest(String typed, List<String> known) {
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
