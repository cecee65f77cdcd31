package io.stillpoint.engine.policy;

import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The rules for the tags of keys, roles and sessions.
 *
 * @see <a href="https://docs.aws.amazon.com/IAM/latest/UserGuide/id_tags.html">Tags in IAM</a>
 */
public final class TagSyntax {
  static final String CHARACTER = "[\\p{L}\\p{Z}\\p{N}_.:/=+@-]";

  public static final Pattern NAME = Pattern.compile("(?!(?i)aws:)" + CHARACTER + "{1,128}");
  public static final Pattern VALUE = Pattern.compile(CHARACTER + "{0,256}");
  public static final int MAX_TAGS = 50;

  private TagSyntax() {}

  /**
   * Finds a name that occurs twice, ignoring case as policies do. With two such tags, a trust
   * policy could check one value, and the role's policy use the other.
   */
  public static Optional<String> findRepeated(Collection<String> names) {
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!seen.add(name.toLowerCase(Locale.ROOT))) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }
}
