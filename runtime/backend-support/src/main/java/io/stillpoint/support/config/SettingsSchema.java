package io.stillpoint.support.config;

import io.stillpoint.api.backend.SettingDescription;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The settings of one configuration file, or of one feature's part of it (OPS-5). Each setting is
 * declared once, as a constant of the class that uses it:
 *
 * <pre>{@code
 * public static final SettingsSchema SCHEMA = new SettingsSchema();
 *
 * private static final Setting<Integer> PORT =
 *     SCHEMA.declare("port", integer(1, 65_535)).defaultsTo(5432).describedAs("The TCP port.");
 *
 * int port = SCHEMA.read(configuration).requireValid().get(PORT);
 * }</pre>
 *
 * <p>{@link SettingValues} parses and validates a configuration, and {@link SettingsPage} writes
 * the reference. The conversion built into Declarative Services is not used: it turns a malformed
 * number into 0, or into an error that does not name the key.
 *
 * <p>Declare all settings while the class is initialized. After that, the schema is thread-safe.
 */
public final class SettingsSchema {
  /** What a line such as {@code port=} means. An unset {@code ${env:PORT}} also yields one. */
  public enum EmptyValue {
    /** The key counts as absent. */
    ABSENT,

    /** The setting's type decides. Most reject it, so that a default never applies by accident. */
    PARSED
  }

  private final EmptyValue emptyValue;
  private final Map<String, Setting<?>> settings = new LinkedHashMap<>();

  /** Creates a schema in which an empty value counts as {@linkplain EmptyValue#ABSENT absent}. */
  public SettingsSchema() {
    this(EmptyValue.ABSENT);
  }

  public SettingsSchema(EmptyValue emptyValue) {
    this.emptyValue = emptyValue;
  }

  /** Begins the declaration of a key. */
  public <T> Setting.Builder<T> declare(String key, SettingType<T> type) {
    return new Setting.Builder<>(this, key, null, type);
  }

  /**
   * Begins the declaration of a family of keys. Read it with {@link SettingValues#byName}, or with
   * {@link SettingValues#names} and {@link Setting#named}.
   *
   * @param template a key with one placeholder, such as {@code schedule.<name>.keep}
   * @param nameRegex matches what may replace the placeholder. Other keys are unknown.
   */
  public <T> Setting.Builder<T> declareFamily(
      String template, String nameRegex, SettingType<T> type) {
    return new Setting.Builder<>(this, template, KeyPattern.of(template, nameRegex), type);
  }

  /**
   * Adds the settings of another feature that shares the file, and returns this schema.
   *
   * @throws IllegalStateException if both declare the same key
   */
  public SettingsSchema include(SettingsSchema other) {
    for (Setting<?> setting : other.settings()) {
      add(setting);
    }
    return this;
  }

  /** Wraps a configuration, as Declarative Services passes it. Validates nothing yet. */
  public SettingValues read(Map<String, ?> configuration) {
    return new SettingValues(this, configuration, Map.of());
  }

  /**
   * Wraps a configuration in which some settings may be {@linkplain Setting.Builder#overriddenBy
   * overridden}.
   *
   * @param properties returns a framework property, or null if it is unset
   */
  public SettingValues read(Map<String, ?> configuration, UnaryOperator<String> properties) {
    Map<String, String> overrides = new LinkedHashMap<>();
    for (Setting<?> setting : settings()) {
      String property = setting.overridingProperty();
      String value = property == null ? null : properties.apply(property);
      if (value != null) {
        overrides.put(setting.key(), value);
      }
    }
    return new SettingValues(this, configuration, overrides);
  }

  /** Describes the settings for a {@code SettingsProvider}, in the order of their declaration. */
  public List<SettingDescription> describe() {
    return settings().stream().map(Setting::describe).toList();
  }

  void add(Setting<?> setting) {
    if (settings.putIfAbsent(setting.key(), setting) != null) {
      throw new IllegalStateException(setting.key() + " is declared twice");
    }
  }

  /** Returns the settings in the order of their declaration. */
  Collection<Setting<?>> settings() {
    return Collections.unmodifiableCollection(settings.values());
  }

  EmptyValue emptyValue() {
    return emptyValue;
  }
}
