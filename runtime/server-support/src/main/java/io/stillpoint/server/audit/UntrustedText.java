package io.stillpoint.server.audit;

import java.util.regex.Pattern;

/** Prepares the text of a client or a function for a log. Thread-safe. */
public final class UntrustedText {
  /** What could begin another line, command a terminal or reverse the text, and spaces. */
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}]+");

  private UntrustedText() {}

  /** Returns one printable line, which ends in "..." if it was cut to a number of code points. */
  public static String toLine(String text, int maxLength) {
    boolean cut = text.codePointCount(0, text.length()) > maxLength;
    String bounded = cut ? text.substring(0, text.offsetByCodePoints(0, maxLength)) + "..." : text;
    return UNPRINTABLE.matcher(bounded).replaceAll(" ").strip();
  }
}
