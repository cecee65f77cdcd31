package io.stillpoint.support.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The values of one configuration, read according to a {@link SettingsSchema}. Immutable.
 *
 * <p>A mistake in the configuration causes an {@link IllegalArgumentException}. Its message names
 * the key and the allowed values, has no final period, and never contains a secret.
 */
public final class SettingValues {
  /** Prefixes of the keys that the framework adds (OSGi Compendium, chapters 104 and 112). */
  private static final List<String> FRAMEWORK_PREFIXES =
      List.of("service.", "component.", "osgi.", "felix.", ".");

  private final SettingsSchema schema;

  /** The operator's keys, with values that have no surrounding whitespace. */
  private final NavigableMap<String, String> texts = new TreeMap<>();

  /** The values of the framework properties that override a key, by that key. */
  private final Map<String, String> overrides;

  SettingValues(
      SettingsSchema schema, Map<String, ?> configuration, Map<String, String> overrides) {
    this.schema = schema;
    this.overrides = overrides;
    for (Map.Entry<String, ?> entry : configuration.entrySet()) {
      if (entry.getValue() != null && !isFrameworkKey(entry.getKey())) {
        texts.put(entry.getKey(), entry.getValue().toString().strip());
      }
    }
  }

  private static boolean isFrameworkKey(String key) {
    for (String prefix : FRAMEWORK_PREFIXES) {
      if (key.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a setting's value, or its default if the key is absent.
   *
   * @throws IllegalArgumentException if the value is invalid, or is absent and has no default
   */
  public <T> T get(Setting<T> setting) {
    Optional<T> value = find(setting);
    if (value.isPresent()) {
      return value.get();
    }
    if (setting.defaultText() == null) {
      throw new IllegalArgumentException(setting.key() + " is missing: use " + setting.allowed());
    }
    return setting.defaultValue();
  }

  /**
   * Returns a setting's value, or empty if the key is absent, whether or not it has a default.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  public <T> Optional<T> find(Setting<T> setting) {
    String text = overrides.getOrDefault(setting.key(), texts.get(setting.key()));
    if (text == null
        || (text.isBlank() && setting.emptyValue() == SettingsSchema.EmptyValue.ABSENT)) {
      return Optional.empty();
    }
    return Optional.of(setting.parse(text.strip()));
  }

  /** Returns whether the configuration has a line for a setting, even an empty or invalid one. */
  public boolean mentions(Setting<?> setting) {
    return texts.containsKey(setting.key());
  }

  /** Returns whether the configuration has no keys other than those that the framework adds. */
  public boolean isEmpty() {
    return texts.isEmpty();
  }

  /**
   * Returns the names that the configuration uses in a family of keys, or in any family that has
   * the same text before the placeholder. So {@code schedule.a.keep} yields {@code a} for {@code
   * schedule.<name>.every} too.
   */
  public NavigableSet<String> names(Setting<?> family) {
    String prefix = family.requireFamily().prefix();
    NavigableSet<String> names = new TreeSet<>();
    for (Setting<?> setting : schema.settings()) {
      if (setting.isFamily() && setting.requireFamily().prefix().equals(prefix)) {
        for (String key : texts.keySet()) {
          setting.requireFamily().nameIn(key).ifPresent(names::add);
        }
      }
    }
    return names;
  }

  /**
   * Returns the values of those keys of a family that are present, by name.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public <T> NavigableMap<String, T> byName(Setting<T> family) {
    NavigableMap<String, T> values = new TreeMap<>();
    for (String name : names(family)) {
      find(family.named(name)).ifPresent(value -> values.put(name, value));
    }
    return values;
  }

  /**
   * Checks all declared settings at once, so that the operator sees every mistake, and returns
   * these values. It ignores {@linkplain #unknownKeys unknown keys}.
   *
   * @throws IllegalArgumentException listing each value that is invalid, or required and absent
   */
  public SettingValues requireValid() {
    List<String> problems = new ArrayList<>();
    for (Setting<?> setting : schema.settings()) {
      if (setting.isFamily()) {
        for (String name : names(setting)) {
          check(setting.named(name), problems);
        }
      } else {
        check(setting, problems);
      }
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join(". ", problems));
    }
    return this;
  }

  private void check(Setting<?> setting, List<String> problems) {
    try {
      var _ = setting.isRequired() ? get(setting) : find(setting);
    } catch (IllegalArgumentException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns sentences that list the undeclared keys and the valid ones, or empty if all keys are
   * declared. The caller decides whether that is a warning or an error.
   */
  public Optional<String> unknownKeys() {
    List<String> unknown = new ArrayList<>();
    for (Map.Entry<String, String> line : texts.entrySet()) {
      if (!isDeclared(line.getKey())) {
        // A line without a value may be a pasted secret, and Base64 ends with '='.
        unknown.add(line.getValue().matches("[\\s=]*") ? "a key without a value" : line.getKey());
      }
    }
    if (unknown.isEmpty()) {
      return Optional.empty();
    }
    List<String> known = schema.settings().stream().map(Setting::key).sorted().toList();
    return Optional.of(
        "%s %s not known. The keys are %s."
            .formatted(
                String.join(", ", unknown),
                unknown.size() == 1 ? "is" : "are",
                String.join(", ", known)));
  }

  private boolean isDeclared(String key) {
    for (Setting<?> setting : schema.settings()) {
      if (setting.covers(key)) {
        return true;
      }
    }
    return false;
  }
}
