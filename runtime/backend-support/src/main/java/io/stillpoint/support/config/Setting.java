package io.stillpoint.support.config;

import io.stillpoint.api.backend.SettingDescription;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one key of a configuration file, or of a family of keys. It is the only source
 * of the key's type, default and description. {@link SettingsSchema#declare} creates it, and {@link
 * SettingValues} reads its value. Immutable.
 *
 * @param <T> the type of the parsed value
 */
public final class Setting<T> {
  private final String key;
  private final @Nullable KeyPattern family;

  /** No longer changes, and is shared by the members of a family. */
  private final Builder<T> declared;

  private final String description;

  private Setting(
      String key, @Nullable KeyPattern family, Builder<T> declared, String description) {
    this.key = key;
    this.family = family;
    this.declared = declared;
    this.description = description;
  }

  /** Returns the key as a file has it. That of a family contains the placeholder. */
  public String key() {
    return key;
  }

  /**
   * Returns the member of this family that has a name in place of the placeholder.
   *
   * @throws IllegalStateException if this is a single key
   */
  public Setting<T> named(String name) {
    return new Setting<>(requireFamily().keyFor(name), null, declared, description);
  }

  /**
   * Returns the value that applies if the key is absent.
   *
   * @throws IllegalStateException if the declaration has no valid default
   */
  public T defaultValue() {
    String text = declared.defaultText;
    Optional<T> value = text == null ? Optional.empty() : declared.type.parse(text);
    if (value.isEmpty()) {
      throw new IllegalStateException(key + " is declared without a valid default");
    }
    return value.get();
  }

  /** Converts a value. Throws {@link IllegalArgumentException} if it is not allowed. */
  T parse(String text) {
    Optional<T> value = declared.type.parse(text);
    if (value.isEmpty()) {
      throw new IllegalArgumentException(describeInvalid(text) + ": use " + allowed());
    }
    return value.get();
  }

  private String describeInvalid(String text) {
    if (declared.type.isSecret()) {
      return key + " must be a reference, not the secret itself";
    }
    if (declared.concealed) {
      return key + " is malformed";
    }
    boolean needsQuotes = text.isEmpty() || text.contains(" ");
    return key + "=" + (needsQuotes ? "'" + text + "'" : text);
  }

  /** Returns whether a file's key is this one, or is in this family. */
  public boolean covers(String fileKey) {
    return family == null ? key.equals(fileKey) : family.nameIn(fileKey).isPresent();
  }

  boolean isFamily() {
    return family != null;
  }

  KeyPattern requireFamily() {
    if (family == null) {
      throw new IllegalStateException(key + " is not a family of keys");
    }
    return family;
  }

  String allowed() {
    return declared.type.allowed();
  }

  String description() {
    return description;
  }

  @Nullable String defaultText() {
    return declared.defaultText;
  }

  /** Says what applies without the key, if there is no default. */
  @Nullable String whenAbsent() {
    return declared.whenAbsent;
  }

  boolean isRequired() {
    return declared.defaultText == null && declared.whenAbsent == null;
  }

  @Nullable String overridingProperty() {
    return declared.overridingProperty;
  }

  boolean needsRestart() {
    return declared.needsRestart;
  }

  /** Returns this setting's element of {@link SettingsSchema#describe}. */
  SettingDescription describe() {
    return new SettingDescription(
        key,
        isRequired(),
        withoutMarkdown(
            Objects.toString(declared.defaultText, Objects.toString(declared.whenAbsent, ""))),
        allowed(),
        withoutMarkdown(description),
        SettingDescription.Role.valueOf(declared.role.name()));
  }

  /** Removes the links and code marks from a setting's text. */
  public static String withoutMarkdown(String text) {
    return text.replaceAll("\\[([^]]*)]\\([^)]*\\)|`", "$1");
  }

  /** Repeats {@link SettingDescription.Role} for the launcher, which does not have the SPI. */
  public enum Role {
    PLAIN,
    /** The default for a {@linkplain SettingTypes#secret secret}. */
    SECRET,
    ADDRESS,
    RESOURCE,
    PER_SERVER
  }

  SettingsSchema.EmptyValue emptyValue() {
    return declared.schema.emptyValue();
  }

  /**
   * A declaration in progress, which {@link #describedAs} ends. The setting is required unless it
   * has a {@linkplain #defaultsTo default} or is {@link #optional}. Not thread-safe.
   */
  public static final class Builder<T> {
    private final SettingsSchema schema;
    private final String key;
    private final @Nullable KeyPattern family;
    private final SettingType<T> type;
    private @Nullable String defaultText;
    private @Nullable String whenAbsent;
    private @Nullable String overridingProperty;
    private boolean concealed;
    private boolean needsRestart;
    private Role role;

    Builder(SettingsSchema schema, String key, @Nullable KeyPattern family, SettingType<T> type) {
      this.schema = schema;
      this.key = key;
      this.family = family;
      this.type = type;
      role = type.isSecret() ? Role.SECRET : Role.PLAIN;
    }

    /** States what the value gives access to. */
    public Builder<T> role(Role role) {
      this.role = role;
      return this;
    }

    /** Sets the default, written as in a file. With an empty one, the page shows "None". */
    public Builder<T> defaultsTo(String text) {
      defaultText = text;
      return this;
    }

    /** Sets a numeric default. */
    public Builder<T> defaultsTo(long number) {
      return defaultsTo(Long.toString(number));
    }

    /**
     * Lets the key be absent although it has no fixed default. Read it with {@link
     * SettingValues#find}.
     *
     * @param whenAbsent what applies then, in Markdown, such as "No limit"
     */
    public Builder<T> optional(String whenAbsent) {
      this.whenAbsent = whenAbsent;
      return this;
    }

    /** Lets a framework property, which the command line sets, take precedence over the file. */
    public Builder<T> overriddenBy(String property) {
      overridingProperty = property;
      return this;
    }

    /**
     * Keeps the value out of errors, because a mistaken one may contain a secret, as a URL does. A
     * {@linkplain SettingTypes#secret secret} does not need this.
     */
    public Builder<T> concealed() {
      concealed = true;
      return this;
    }

    /** States that a change takes effect only when the server next starts. */
    public Builder<T> needsRestart() {
      needsRestart = true;
      return this;
    }

    /**
     * Ends the declaration, and adds the setting to its schema.
     *
     * @param description one line of Markdown for the reference page. It should give the unit, and
     *     need not repeat the default or the allowed values.
     * @throws IllegalStateException if the schema already has the key
     */
    public Setting<T> describedAs(String description) {
      Setting<T> setting = new Setting<>(key, family, this, description);
      schema.add(setting);
      return setting;
    }
  }
}
