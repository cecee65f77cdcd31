package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.LaunchException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quotes arguments for the server's Gogo shell. */
public final class GogoSyntax {
  private GogoSyntax() {}

  /** Quotes a word if Gogo would otherwise split or evaluate it. */
  public static String quote(String word) {
    return word.matches("[\\w@%+=:,./-]+")
        ? word
        : '"' + word.replaceAll("[\\\\\"$]", "\\\\$0") + '"';
  }

  /**
   * Splits a line into commands at semicolons, and each into words. Quotes work as in Gogo, but
   * nothing is evaluated.
   *
   * @throws LaunchException if a quote is open, or the line has a pipe or a redirection
   */
  static List<List<String>> split(String line) throws LaunchException {
    // A word consists of parts: in double quotes, in single quotes, or bare.
    String part = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*)'|([^\\s;\"'|&<>]++)";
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
        ? doubleQuoted.replaceAll("\\\\(.)", "$1")
        : Objects.requireNonNullElseGet(part.group(2), () -> part.group(3));
  }
}
