package io.stillpoint.engine.backend.settings;

import io.stillpoint.protocol.validation.TableNames;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingTypes;
import java.util.Comparator;
import java.util.Objects;

/**
 * A rule that assigns new tables to an instance by name.
 *
 * @param pattern a table name in which {@code *} matches any characters
 */
public record Placement(String pattern, String instance) {
  /** The type of a setting that is a pattern. */
  public static final SettingType<String> PATTERN =
      SettingTypes.matching(
          "[A-Za-z0-9_.*-]{1,255}", "a table name in which '*' matches any characters");

  /**
   * Orders rules by descending number of literal characters, then alphabetically. File order cannot
   * be used, because configuration keys are unordered.
   */
  static final Comparator<Placement> MOST_SPECIFIC_FIRST =
      Comparator.comparingInt((Placement placement) -> -placement.fixedCharacters())
          .thenComparing(Placement::pattern);

  public Placement {
    Objects.requireNonNull(pattern, "pattern");
    Objects.requireNonNull(instance, "instance");
  }

  public boolean matches(String table) {
    return TableNames.matches(pattern, table);
  }

  private int fixedCharacters() {
    return pattern.replace("*", "").length();
  }
}
