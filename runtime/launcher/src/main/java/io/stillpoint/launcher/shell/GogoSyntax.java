package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.LaunchException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Quotes arguments for the server's Gogo shell. */
public final class GogoSyntax {
  private GogoSyntax() {}

  /**
   * Quotes a word if Gogo would otherwise split or evaluate it. Double quotes would not do: within
   * them, Gogo still expands braces, such as those of JSON.
   */
  public static String quote(String word) {
    return word.matches("(?!=|null$)[\\w@+=:,./-]+")
        ? word
        : "'" + word.replace("'", "'\\''") + "'";
  }

  /**
   * Splits a line into commands at semicolons, and each into words. Quotes work as in Gogo, but
   * nothing is evaluated.
   *
   * @throws LaunchException if a quote is open, or the line has a pipe or a redirection
   */
  static List<List<String>> split(String line) throws LaunchException {
    // A word consists of parts: in double quotes, in single quotes, an escaped quote, or bare.
    String part = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*)'|\\\\(')|([^\\s;\"'|&<>]++)";
    Matcher token = Pattern.compile("\\G\\s*(?:;|((?:" + part + ")++))").matcher(line + ";");
    List<List<String>> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    int end = 0;
    while (token.find()) {
      end = token.end();
      if (token.group(1) != null) {
        words.add(
            Pattern.compile(part)
                .matcher(token.group(1))
                .results()
                .map(GogoSyntax::unquote)
                .collect(Collectors.joining()));
      } else if (!words.isEmpty()) {
        commands.add(List.copyOf(words));
        words.clear();
      }
    }
    if (end <= line.length()) {
      throw LaunchException.usage("The line has an open quote, a pipe or a redirection.");
    }
    return commands;
  }

  private static String unquote(MatchResult part) {
    String doubleQuoted = part.group(1);
    return doubleQuoted != null
        ? doubleQuoted.replaceAll("\\\\([\"\\\\$])", "$1")
        : Stream.of(2, 3, 4).map(part::group).filter(Objects::nonNull).findFirst().orElseThrow();
  }
}
