package io.stillpoint.http.config;

/**
 * Signals an invalid configuration. The message gives the key, its value and the allowed values.
 */
public final class SettingsException extends Exception {
  private static final long serialVersionUID = 1L;

  SettingsException(String message) {
    super(message);
  }
}
