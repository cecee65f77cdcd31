package io.stillpoint.plugins;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a key for help and forms. A vendor chose the texts, so they may be hostile.
 *
 * @param key may contain a placeholder, such as {@code <name>}
 * @param fallback the default, or what applies without the key; may be empty
 * @param allowed completes "use ..."
 */
public record SettingDescription(
    String key, boolean required, String fallback, String allowed, String description, Role role) {
  /** Repeats {@code Setting.Role}, of which each bundle has a private copy. */
  public enum Role {
    PLAIN,
    SECRET,
    ADDRESS,
    RESOURCE,
    PER_SERVER
  }

  /** Converts an element of {@code SettingsSchema.describe}, and puts a prefix before its key. */
  public static SettingDescription of(String prefix, Map<?, ?> described) {
    return new SettingDescription(
        prefix + described.get("key"),
        "true".equals(described.get("required")),
        withoutMarkdown(described.get("default")),
        String.valueOf(described.get("allowed")),
        withoutMarkdown(described.get("description")),
        Stream.of(Role.values())
            .filter(role -> role.name().equals(described.get("role")))
            .findAny()
            .orElse(Role.RESOURCE));
  }

  private static String withoutMarkdown(@Nullable Object text) {
    return String.valueOf(text).replaceAll("\\[([^]]*)]\\([^)]*\\)|`", "$1");
  }

  /** Returns whether a key is this one, or fills in its placeholder. */
  public boolean covers(String actual) {
    if (!key.contains("<")) {
      return key.equals(actual);
    }
    return actual.matches(
        Stream.of(key.split("<\\w+>", -1)).map(Pattern::quote).collect(Collectors.joining(".+")));
  }
}
