package io.stillpoint.tck.mutant;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Applies a mutant's edits to source text, ignoring the source's whitespace and comments. */
final class MutantSource {
  /** Literals are matched too, so that a comment marker inside a string is left alone. */
  private static final Pattern LITERAL_OR_COMMENT =
      Pattern.compile(
          "(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'"
              + "|(//[^\\n]*|/\\*.*?\\*/)");

  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

  private MutantSource() {}

  /**
   * Returns the mutated text of each edited file, keyed by {@link Mutant.Edit#file()}.
   *
   * @throws AssertionError if an edit does not match exactly once
   */
  static Map<String, String> mutate(Mutant mutant) throws IOException {
    Map<String, String> sources = new LinkedHashMap<>();
    List<String> problems = new ArrayList<>();
    for (Mutant.Edit edit : mutant.edits()) {
      if (!sources.containsKey(edit.file())) {
        sources.put(edit.file(), mutant.module().readSource(edit.file()));
      }
      try {
        sources.put(edit.file(), apply(edit, sources.get(edit.file())));
      } catch (IllegalArgumentException e) {
        problems.add(e.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(mutant + " no longer applies: " + String.join("; ", problems));
    }
    return sources;
  }

  /**
   * Returns the source with the edit applied and its comments removed.
   *
   * @throws IllegalArgumentException if the edit does not match exactly once
   */
  static String apply(Mutant.Edit edit, String source) {
    String code = stripComments(source);
    List<MatchResult> matches = pattern(edit.before()).matcher(code).results().toList();
    if (matches.size() != 1) {
      throw new IllegalArgumentException(
          "%s has %d matches for `%s`"
              .formatted(
                  edit.file(), matches.size(), edit.before().strip().replaceAll("\\s+", " ")));
    }
    MatchResult match = matches.get(0);
    return code.substring(0, match.start()) + edit.after() + code.substring(match.end());
  }

  /** Builds a pattern that matches the fragment's tokens with any whitespace between them. */
  private static Pattern pattern(String fragment) {
    return Pattern.compile(
        TOKEN
            .matcher(fragment)
            .results()
            .map(MatchResult::group)
            .map(token -> token.matches("\\w+") ? "\\b" + token + "\\b" : Pattern.quote(token))
            .collect(Collectors.joining("\\s*")));
  }

  /** Blanks comments but keeps their line breaks, so that compiler errors name the right line. */
  private static String stripComments(String source) {
    return LITERAL_OR_COMMENT
        .matcher(source)
        .replaceAll(match ->
            match.group(1) == null
                ? Matcher.quoteReplacement(match.group())
                : match.group().replaceAll(".+", " "));
  }
}
