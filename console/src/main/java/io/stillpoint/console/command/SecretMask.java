package io.stillpoint.console.command;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides the value of an option that is named like a secret, and the user part of a URL. Commands
 * take only references to secrets, but an operator may pass a literal by mistake.
 *
 * <p>The text may come from an attacker, so the work is linear in its length. Mask a text before
 * you shorten it: a URL that is cut before its {@code @} no longer seems to have a user part.
 */
public final class SecretMask {
  private static final String MASK = "***";
  private static final Pattern WORD = Pattern.compile("\\S++");
  private static final Pattern OPTION = Pattern.compile("--[\\w-]++");
  private static final Pattern ASSIGNMENT = Pattern.compile("(?<![\\w-])[\\w-]++=");
  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)secret|password|passwd|pwd|token|credential|encryptionKey|signature");

  /** From the first {@code ://} to the last {@code @}. The atomic group tries no later start. */
  private static final Pattern USER_PART = Pattern.compile("(?s)(?>.*?://)(.+)@");

  private SecretMask() {}

  /** Masks a text in which whitespace ends a secret. */
  public static String maskText(CharSequence text) {
    StringBuilder masked = new StringBuilder();
    CharSequence previous = "";
    int copied = 0;
    for (Matcher words = WORD.matcher(text); words.find(); copied = words.end()) {
      CharSequence word = text.subSequence(words.start(), words.end());
      masked.append(text, copied, words.start()).append(maskWord(previous, word));
      previous = word;
    }
    return masked.append(text, copied, text.length()).toString();
  }

  /** Masks and joins the arguments of a command, in which a secret may contain whitespace. */
  static String maskArguments(String... arguments) {
    StringJoiner line = new StringJoiner(" ");
    String previous = "";
    for (String argument : arguments) {
      line.add(maskWord(previous, argument));
      previous = argument;
    }
    return line.toString();
  }

  private static CharSequence maskWord(CharSequence previous, CharSequence word) {
    if (OPTION.matcher(previous).matches() && SECRET_NAME.matcher(previous).find()) {
      return MASK;
    }
    StringBuilder masked = new StringBuilder(word);
    int value = startOfSecretValue(word);
    if (value < word.length()) {
      masked.replace(value, word.length(), MASK);
    }
    Matcher user = USER_PART.matcher(word);
    if (user.lookingAt() && user.start(1) < value) {
      masked.replace(user.start(1), user.end(1) < value ? user.end(1) : masked.length(), MASK);
    }
    return masked;
  }

  /** Returns the position after the first {@code password=} or the like, or else the length. */
  private static int startOfSecretValue(CharSequence word) {
    Matcher assignment = ASSIGNMENT.matcher(word);
    Matcher name = SECRET_NAME.matcher(word);
    while (assignment.find()) {
      if (name.region(assignment.start(), assignment.end()).find()) {
        return assignment.end();
      }
    }
    return word.length();
  }
}
