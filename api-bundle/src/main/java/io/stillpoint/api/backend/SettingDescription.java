package io.stillpoint.api.backend;

import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes one key of a configuration, or a family of keys, for help and forms. All texts are
 * plain, and none is null. The backend validates the values itself; see {@link
 * InstanceConfiguration}.
 *
 * @param key may contain a placeholder for any non-empty text, as in {@code pool.<name>.size}
 * @param required whether a configuration without the key is invalid
 * @param fallback the default, or what applies without the key; may be empty
 * @param allowed completes "use ...", such as "a whole number from 1 to 65535"
 * @param description one line for operators
 * @since 1.2
 */
public record SettingDescription(
    String key, boolean required, String fallback, String allowed, String description, Role role) {
  /** What a value gives access to. A remote operator may freely set only {@link #PLAIN} keys. */
  public enum Role {
    /** Gives access to nothing. */
    PLAIN,
    /**
     * A secret. Commands accept and show only a reference to it: {@code file:PATH} or {@code
     * env:NAME}. The backend resolves the reference.
     */
    SECRET,
    /** Decides where secrets are sent, or how they are protected on the way. */
    ADDRESS,
    /** Names a file, or anything else that the server uses with its own rights. */
    RESOURCE,
    /** A setting of the server itself that cannot be shared. Not for backends. */
    PER_SERVER
  }

  public SettingDescription {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(fallback, "fallback");
    Objects.requireNonNull(allowed, "allowed");
    Objects.requireNonNull(description, "description");
    Objects.requireNonNull(role, "role");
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
