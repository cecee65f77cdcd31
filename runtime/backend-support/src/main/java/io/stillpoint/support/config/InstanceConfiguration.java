package io.stillpoint.support.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Parses the values of a configuration file in {@code etc/}, and tracks which keys were read so
 * that misspelled keys can be reported (OPS-5).
 *
 * <p>The conversion built into Declarative Services is not used: it turns a malformed number into
 * 0, or into an error that does not name the key. Not thread-safe.
 */
public final class InstanceConfiguration {
  /** Prefixes of the keys that the framework adds (OSGi Compendium, chapters 104 and 112). */
  private static final List<String> FRAMEWORK_PREFIXES =
      List.of("service.", "component.", "osgi.", "felix.", ".");

  private final Map<String, ?> values;
  private final TreeSet<String> readKeys = new TreeSet<>();

  /** Wraps the configuration map that Declarative Services passes to a component. */
  public InstanceConfiguration(Map<String, ?> values) {
    this.values = values;
  }

  /**
   * Returns the instance name.
   *
   * @throws IllegalArgumentException if the name is missing or invalid. A component should let this
   *     propagate; the server reports it to the operator.
   */
  public String instance() {
    return requireName(text("instance", ""));
  }

  /**
   * Validates and returns an instance name.
   *
   * @throws IllegalArgumentException if the name is null or invalid
   */
  public static String requireName(@Nullable String name) {
    if (name == null || !name.matches("[A-Za-z0-9_-]{1,64}")) {
      throw new IllegalArgumentException(
          "instance='" + name + "': use 1 to 64 letters, digits, '-' and '_'");
    }
    return name;
  }

  /** Returns a value without surrounding whitespace, or the default if it is absent or empty. */
  public String text(String key, String defaultValue) {
    readKeys.add(key);
    Object value = values.get(key);
    String text = value == null ? "" : value.toString().strip();
    return text.isEmpty() ? defaultValue : text;
  }

  /**
   * Returns an integer, or the default if the key is absent or empty.
   *
   * @throws IllegalArgumentException if the value is not an integer
   */
  public int number(String key, int defaultValue) {
    String text = text(key, "");
    if (text.isEmpty()) {
      return defaultValue;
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
   * Returns a boolean, or false if the key is absent or empty.
   *
   * @throws IllegalArgumentException if the value is neither {@code true} nor {@code false}
   */
  public boolean flag(String key) {
    String text = text(key, "");
    return switch (text) {
      case "", "false" -> false;
      case "true" -> true;
      default -> throw new IllegalArgumentException(key + "=" + text + ": use true or false");
    };
  }

  /** Returns a warning that lists the keys not read so far, or empty if all were read. */
  public Optional<String> unknownKeys() {
    return describeUnknown(values, unknown(values, readKeys), String.join(", ", readKeys));
  }

  /**
   * Returns a warning about unknown keys, or empty if there are none.
   *
   * @param known lists the valid keys
   */
  public static Optional<String> describeUnknown(
      Map<String, ?> configuration, List<String> unknown, String known) {
    List<String> names = unknown.stream().map(key -> quoteKey(configuration, key)).toList();
    String verb = names.size() == 1 ? " is" : " are";
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(String.join(", ", names) + verb + " not known. The keys are " + known + ".");
  }

  /** Names an unknown key, unless its line has no value and so may be a pasted secret. */
  public static String quoteKey(Map<String, ?> configuration, String key) {
    return String.valueOf(configuration.get(key)).matches("[\\s=]*")
        ? "a key without a value"
        : key;
  }

  /** Returns the keys that are neither in {@code known} nor added by the framework, sorted. */
  public static List<String> unknown(Map<String, ?> configuration, Iterable<String> known) {
    TreeSet<String> unknown = new TreeSet<>(configuration.keySet());
    known.forEach(unknown::remove);
    unknown.removeIf(key -> FRAMEWORK_PREFIXES.stream().anyMatch(key::startsWith));
    return List.copyOf(unknown);
  }
}
