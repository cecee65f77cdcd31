package io.stillpoint.engine.admin;

import io.stillpoint.api.backend.SettingDescription;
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

  /** Describes its keys, without the prefix. */
  List<SettingDescription> describe();

  /**
   * Checks that a whole configuration can be loaded. Does not block.
   *
   * @throws IllegalArgumentException naming the invalid keys
   */
  void validate(Map<String, String> values);

  /**
   * Checks that a change of a valid configuration would work on this server. May block.
   *
   * @throws AdminException if it would not
   */
  void probe(Map<String, String> before, Map<String, String> after);
}
