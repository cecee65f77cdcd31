package io.stillpoint.plugins;

import io.stillpoint.engine.admin.AdminException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes the instances and settings of all servers (OPS-19). A change is checked before anything
 * is saved. Its method returns the ID of the rollout's job, once this server has made it. Methods
 * block, and throw {@link AdminException}. Thread safe.
 */
@ProviderType
public interface SharedConfiguration {
  /**
   * A change of some keys.
   *
   * @param remote whether the operator may name only the secrets and files that this server allows
   */
  record Edit(Map<String, String> set, List<String> unset, boolean remote) {}

  /**
   * A shared instance.
   *
   * @param backend its factory PID if no installed backend has that
   */
  record SharedInstance(String name, String backend, Map<String, String> settings) {}

  /** Lists the shared instances by name, from this server's copy. */
  List<SharedInstance> instances();

  String addInstance(String name, String backend, Edit edit);

  String changeInstance(String name, Edit edit);

  /**
   * Tests settings from this server, and saves nothing. Without any, it probes the running
   * instance.
   *
   * @param backend empty for an existing instance
   */
  void testInstance(String name, Optional<String> backend, Edit edit);

  /** Removes an instance that holds no tables. Its database stays. */
  String removeInstance(String name);

  /** Returns the shared settings from this server's copy. */
  SortedMap<String, String> settings();

  /** Describes the keys that can be shared. */
  List<SettingDescription> describeSettings();

  /** Changes keys of one configuration. */
  String changeSettings(Edit edit);

  /** Fails unless a {@code remote.NAME} setting of this server lists exactly these pairs. */
  void requireAllowedRemotely(Map<String, String> pairs);
}
