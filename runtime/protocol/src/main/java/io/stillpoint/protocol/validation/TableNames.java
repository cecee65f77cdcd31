package io.stillpoint.protocol.validation;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes table names, and the ARNs that most operations accept in their place. */
public final class TableNames {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");

  /** Groups: region, account, name. */
  private static final Pattern ARN =
      Pattern.compile("arn:aws[a-z-]*:dynamodb:([a-z0-9-]+):([0-9]{12}):table/(" + NAME + ")");

  private TableNames() {}

  /** Returns whether a string is a valid table name. An ARN is not. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Returns whether a string is a table ARN. */
  public static boolean isArn(String text) {
    return arn(text) != null;
  }

  /**
   * Parses a table ARN.
   *
   * @return a matcher whose groups 1 to 3 are the region, account and table name, or null if the
   *     string is not a table ARN
   */
  public static @Nullable Matcher arn(String text) {
    if (!text.startsWith("arn:")) {
      return null;
    }
    Matcher matcher = ARN.matcher(text);
    return matcher.matches() ? matcher : null;
  }

  /** Returns whether a name matches a pattern in which {@code *} stands for any characters. */
  public static boolean matches(String pattern, String name) {
    String[] literals = pattern.split("\\*", -1);
    if (literals.length == 1) {
      return pattern.equals(name);
    }
    int end = literals[0].length();
    for (int i = 1; i < literals.length - 1; i++) {
      int start = name.indexOf(literals[i], end);
      if (start < 0) {
        return false;
      }
      end = start + literals[i].length();
    }
    String suffix = literals[literals.length - 1];
    return name.startsWith(literals[0])
        && name.endsWith(suffix)
        && end <= name.length() - suffix.length();
  }
}
