package io.stillpoint.support.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads a configuration as it is in a file of {@code etc/}, where every value is text, and knows
 * afterwards which keys nobody asked for: most likely misspelt ones (OPS-5).
 *
 * <p>Declarative Services' own conversion would turn text that is no number into 0 or into an error
 * that names no key. Not thread-safe.
 */
public final class InstanceConfiguration {
  /** What the framework adds to a configuration: OSGi Compendium, chapters 104 and 112. */
  private static final List<String> OF_THE_FRAMEWORK =
      List.of("service.", "component.", "osgi.", "felix.", ".");

  private final Map<String, ?> values;
  private final TreeSet<String> asked = new TreeSet<>();

  /**
   * @param values as Declarative Services gives them
   */
  public InstanceConfiguration(Map<String, ?> values) {
    this.values = values;
  }

  /**
   * The instance's name, without which there is nothing to register: a component lets the error
   * through, and the server tells its operator.
   *
   * @throws IllegalArgumentException naming the key and the allowed form
   */
  public String instance() {
    return requireName(text("instance", ""));
  }

  /**
   * An instance's name, checked.
   *
   * @param name null is refused too
   * @throws IllegalArgumentException naming the key and the allowed form
   */
  public static String requireName(String name) {
    if (name == null || !name.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new IllegalArgumentException(
          "instance='" + name + "': use 1 to 64 letters, digits, '-' and '_'");
    }
    return name;
  }

  /**
   * A text without spaces around it.
   *
   * @param unset stands for a value that is absent or empty
   */
  public String text(String key, String unset) {
    asked.add(key);
    Object value = values.get(key);
    String text = value == null ? "" : value.toString().strip();
    return text.isEmpty() ? unset : text;
  }

  /**
   * A whole number.
   *
   * @param unset stands for a value that is absent or empty
   * @throws IllegalArgumentException naming key, value and the allowed form
   */
  public int number(String key, int unset) {
    String text = text(key, "");
    if (text.isEmpty()) {
      return unset;
    }
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(key + "=" + text + ": use a whole number", e);
    }
  }

  /**
   * Returns a duration given in milliseconds, or the default if the key is absent or empty.
   *
   * @throws IllegalArgumentException if the value is not an integer
   */
  public Duration millis(String key, Duration defaultValue) {
    return Duration.ofMillis(number(key, Math.toIntExact(defaultValue.toMillis())));
  }

  /**
   * Yes or no; no if it is absent or empty.
   *
   * @throws IllegalArgumentException naming key, value and the allowed form
   */
  public boolean flag(String key) {
    String text = text(key, "");
    return switch (text) {
      case "", "false" -> false;
      case "true" -> true;
      default -> throw new IllegalArgumentException(key + "=" + text + ": use true or false");
    };
  }

  /** What to tell the operator of keys that nobody has asked for; empty if there are none. */
  public Optional<String> unknownKeys() {
    List<String> unknown = unknown(values, asked);
    return unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", unknown)
                + (unknown.size() == 1 ? " is" : " are")
                + " not known and ignored. The keys are "
                + String.join(", ", asked)
                + ".");
  }

  /** The keys of a configuration that are neither among the known nor the framework's, sorted. */
  public static List<String> unknown(Map<String, ?> configuration, Iterable<String> known) {
    TreeSet<String> unknown = new TreeSet<>(configuration.keySet());
    known.forEach(unknown::remove);
    unknown.removeIf(key -> OF_THE_FRAMEWORK.stream().anyMatch(key::startsWith));
    return List.copyOf(unknown);
  }
}
