package io.stillpoint.support.config;

import java.util.Optional;

/**
 * The values that a {@link Setting} accepts, and their conversion from text. {@link SettingTypes}
 * has the usual ones. Implementations must be immutable.
 */
public interface SettingType<T> {
  /**
   * Converts a value, or returns empty if it is not allowed. Must not use the network.
   *
   * @param text the value without surrounding whitespace
   */
  Optional<T> parse(String text);

  /**
   * Describes the allowed values in plain text that completes "use ...", such as "true or false".
   * Errors and the reference page show it.
   */
  String allowed();

  /** Returns whether the values refer to secrets. An error never quotes such a value. */
  default boolean isSecret() {
    return false;
  }
}
