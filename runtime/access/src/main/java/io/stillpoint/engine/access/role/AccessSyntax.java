package io.stillpoint.engine.access.role;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.policy.TagSyntax;
import java.util.Map;
import java.util.Optional;

/** Checks what operators give to keys, roles and issuers. Methods throw {@link AdminException}. */
public final class AccessSyntax {
  private AccessSyntax() {}

  /** Requires a value to match a regular expression, which {@code expected} puts into words. */
  public static void require(String value, String syntax, String expected) {
    if (!value.matches(syntax)) {
      throw new AdminException("'" + value + "' is not " + expected + ".");
    }
  }

  public static void requireAccount(String account) {
    require(account, "[0-9]{12}", "an account. Use 12 digits");
  }

  public static void requireTags(Map<String, String> tags) {
    if (tags.size() > TagSyntax.MAX_TAGS) {
      throw new AdminException("Give at most " + TagSyntax.MAX_TAGS + " tags.");
    }
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      require(
          tag.getKey(),
          TagSyntax.NAME.pattern(),
          "a tag's name. Use up to 128 letters, digits, spaces and _.:/=+@-, without the prefix aws:");
      require(
          tag.getValue(),
          TagSyntax.VALUE.pattern(),
          "a tag's value. Use up to 256 letters, digits, spaces and _.:/=+@-");
    }
    Optional<String> repeated = TagSyntax.findRepeated(tags.keySet());
    if (repeated.isPresent()) {
      throw new AdminException(
          "The tag '" + repeated.get() + "' is given twice. Policies ignore the case of its name.");
    }
  }
}
