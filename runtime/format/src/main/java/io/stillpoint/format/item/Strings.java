package io.stillpoint.format.item;

import java.util.Comparator;

/**
 * Compares and measures strings by their UTF-8 bytes, as DynamoDB does (Amazon DynamoDB Developer
 * Guide, "Data types: String"; DDB-8). Java's UTF-16 order differs: it puts supplementary
 * characters before U+E000.
 */
public final class Strings {
  /** The order of {@link #compare}. */
  public static final Comparator<String> UTF8_ORDER = Strings::compare;

  /** The longest name of a key attribute (Developer Guide, "Quotas"). */
  private static final int MAX_QUOTED_CHARACTERS = 255;

  private Strings() {}

  /** Compares two strings by their unsigned UTF-8 bytes without encoding them. */
  public static int compare(String a, String b) {
    int common = Math.min(a.length(), b.length());
    for (int i = 0; i < common; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        // Surrogates encode code points above U+FFFF, so they must sort after U+E000 to U+FFFF.
        if (x >= Character.MIN_SURROGATE && y >= Character.MIN_SURROGATE) {
          return codePointRank(x) - codePointRank(y);
        }
        return x - y;
      }
    }
    return a.length() - b.length();
  }

  private static int codePointRank(char unit) {
    return unit <= Character.MAX_SURROGATE ? unit + 0x2000 : unit - 0x800;
  }

  /** Returns the UTF-8 length in bytes of a string without unpaired surrogates. */
  public static int utf8Length(String text) {
    int units = text.length();
    int bytes = units;
    for (int i = 0; i < units; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        // A surrogate pair takes 4 bytes, which is one extra byte per char.
        bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
      }
    }
    return bytes;
  }

  /** Shortens a name for an error message, which may have to quote it hundreds of times. */
  public static String abbreviate(String name) {
    return abbreviate(name, MAX_QUOTED_CHARACTERS);
  }

  /**
   * Cuts a text after a number of code points, and marks the cut. Returns a shorter text as it is.
   */
  public static String abbreviate(String text, int codePoints) {
    return text.length() <= codePoints
            || text.codePointCount(0, Math.min(text.length(), 2 * codePoints + 1)) <= codePoints
        ? text
        : text.substring(0, text.offsetByCodePoints(0, codePoints)) + "...";
  }

  /** Returns whether all surrogates are paired, so that the string can be encoded as UTF-8. */
  public static boolean wellFormed(String text) {
    int units = text.length();
    for (int i = 0; i < units; i++) {
      char c = text.charAt(i);
      if (Character.isSurrogate(c)) {
        if (Character.isLowSurrogate(c)
            || ++i == units
            || !Character.isLowSurrogate(text.charAt(i))) {
          return false;
        }
      }
    }
    return true;
  }
}
