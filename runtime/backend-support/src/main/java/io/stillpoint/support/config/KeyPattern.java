package io.stillpoint.support.config;

import java.util.Optional;

/**
 * A family of keys that differ in a name that the operator chooses, such as {@code
 * schedule.<name>.keep}.
 *
 * @param nameRegex matches the valid names. A key with another name is not in the family.
 */
record KeyPattern(String prefix, String nameRegex, String suffix) {
  /** Splits a key at its placeholder, which is a word in angle brackets. */
  static KeyPattern of(String template, String nameRegex) {
    int start = template.indexOf('<');
    int end = template.indexOf('>');
    if (start < 0 || end < start) {
      throw new IllegalArgumentException(template + " has no placeholder such as <name>");
    }
    return new KeyPattern(template.substring(0, start), nameRegex, template.substring(end + 1));
  }

  /** Returns the name in a key, or empty if the key is not in the family. */
  Optional<String> nameIn(String key) {
    int end = key.length() - suffix.length();
    if (!key.startsWith(prefix) || !key.endsWith(suffix) || end < prefix.length()) {
      return Optional.empty();
    }
    String name = key.substring(prefix.length(), end);
    return name.matches(nameRegex) ? Optional.of(name) : Optional.empty();
  }

  String keyFor(String name) {
    return prefix + name + suffix;
  }
}
