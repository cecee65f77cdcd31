package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A pattern in which {@code *} stands for any text and {@code ?} for one code point. A backslash
 * makes the next character literal.
 *
 * <p>A client can choose both the pattern, in a session policy, and the text. Matching therefore
 * never backtracks: the stars divide the pattern into runs, of which the first must begin the text,
 * the last must end it, and each other is taken where it first occurs.
 */
final class Wildcard {
  private static final int ANY = -1;
  private static final int NO_MATCH = -1;

  private final int[] first;
  private final List<Search> middle = new ArrayList<>();

  /** Null if the pattern has no star. */
  private final int @Nullable [] last;

  Wildcard(String pattern) {
    List<int[]> runs = split(pattern);
    first = runs.get(0);
    last = runs.size() == 1 ? null : runs.getLast();
    for (int i = 1; i < runs.size() - 1; i++) {
      if (runs.get(i).length > 0) {
        middle.add(new Search(runs.get(i)));
      }
    }
  }

  /**
   * Returns a test of whole texts. Cheap for a prefix, which a variable yields for each request.
   */
  static Predicate<String> compile(String pattern) {
    if (pattern.endsWith("*")) {
      String prefix = pattern.substring(0, pattern.length() - 1);
      if (isLiteral(prefix)) {
        return text -> text.startsWith(prefix);
      }
    }
    return new Wildcard(pattern)::matches;
  }

  static boolean isLiteral(String pattern) {
    return pattern.indexOf('*') < 0 && pattern.indexOf('?') < 0 && pattern.indexOf('\\') < 0;
  }

  /** Returns a pattern that matches only this text. */
  static String quote(String text) {
    return isLiteral(text) ? text : quoteBackslashes(text).replace("*", "\\*").replace("?", "\\?");
  }

  /** Converts a policy's pattern, in which a backslash is an ordinary character. */
  static String quoteBackslashes(String text) {
    return text.replace("\\", "\\\\");
  }

  private static List<int[]> split(String pattern) {
    List<int[]> runs = new ArrayList<>();
    int[] run = new int[pattern.length()];
    int length = 0;
    for (int at = 0; at < pattern.length(); ) {
      int symbol = pattern.codePointAt(at);
      at += Character.charCount(symbol);
      switch (symbol) {
        case '*' -> {
          runs.add(Arrays.copyOf(run, length));
          length = 0;
        }
        case '?' -> run[length++] = ANY;
        case '\\' -> run[length++] = pattern.charAt(at++);
        default -> run[length++] = symbol;
      }
    }
    runs.add(Arrays.copyOf(run, length));
    return runs;
  }

  boolean matches(String text) {
    return matches(text, 0, text.length());
  }

  boolean matches(String text, int from, int to) {
    int at = skipPrefix(first, text, from, to);
    if (last == null) {
      return at == to;
    }
    for (int i = 0; i < middle.size() && at != NO_MATCH; i++) {
      at = middle.get(i).findEnd(text, at, to);
    }
    return at != NO_MATCH && isSuffix(last, text, at, to);
  }

  private static int skipPrefix(int[] run, String text, int from, int to) {
    int at = from;
    for (int symbol : run) {
      if (at >= to) {
        return NO_MATCH;
      }
      int actual = text.codePointAt(at);
      if (symbol != actual && symbol != ANY) {
        return NO_MATCH;
      }
      at += Character.charCount(actual);
    }
    return at;
  }

  private static boolean isSuffix(int[] run, String text, int from, int to) {
    int start = to;
    for (int i = 0; i < run.length && start > from; i++) {
      start -= Character.charCount(text.codePointBefore(start));
    }
    return skipPrefix(run, text, start, to) == to;
  }

  /** Finds a run with the shift-and algorithm: one step per character for each 64 of the run. */
  private static final class Search {
    private final int length;

    /** For each code point, a bit for each position at which the run has it. */
    private final Map<Integer, long[]> positions = new HashMap<>();

    private final long[] anyPositions;

    Search(int[] run) {
      length = run.length;
      int words = (length + Long.SIZE - 1) / Long.SIZE;
      for (int i = 0; i < length; i++) {
        positions.computeIfAbsent(run[i], symbol -> new long[words])[i / Long.SIZE] |= bit(i);
      }
      anyPositions = positions.getOrDefault(ANY, new long[words]);
    }

    int findEnd(String text, int from, int to) {
      if (to - from < length) {
        return NO_MATCH;
      }
      // Bit i is set if the text so far ends with the run's first i + 1 symbols.
      long[] matched = new long[anyPositions.length];
      for (int at = from; at < to; ) {
        int actual = text.codePointAt(at);
        at += Character.charCount(actual);
        long[] fitting = positions.getOrDefault(actual, anyPositions);
        for (int word = matched.length - 1; word >= 0; word--) {
          long carry = word == 0 ? 1 : matched[word - 1] >>> (Long.SIZE - 1);
          matched[word] = ((matched[word] << 1) | carry) & (fitting[word] | anyPositions[word]);
        }
        if ((matched[matched.length - 1] & bit(length - 1)) != 0) {
          return at;
        }
      }
      return NO_MATCH;
    }

    private static long bit(int position) {
      return 1L << (position % Long.SIZE);
    }
  }
}
