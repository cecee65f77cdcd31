package io.stillpoint.launcher.shell;

/** Quotes arguments for the server's Gogo shell. */
public final class GogoSyntax {
  private GogoSyntax() {}

  /** Quotes a word if Gogo would otherwise split or evaluate it. */
  public static String quote(String word) {
    return word.matches("[\\w@%+=:,./-]+")
        ? word
        : '"' + word.replaceAll("[\\\\\"$]", "\\\\$0") + '"';
  }
}
