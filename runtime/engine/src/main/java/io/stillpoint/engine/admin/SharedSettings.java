package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/** A configuration whose keys operators can set for all servers. Thread-safe. */
@ProviderType
public interface SharedSettings {
  /** Returns the PID, after which the configuration's file in {@code etc/} is named. */
  String pid();

  /** Returns what precedes its keys in commands, such as {@code backup.}; may be empty. */
  String prefix();

  /** Returns the result of {@code SettingsSchema.describe}. */
  List<Map<String, String>> describe();

  /**
   * Checks a whole configuration.
   *
   * @throws IllegalArgumentException naming the invalid keys
   */
  void validate(Map<String, String> values);
}
