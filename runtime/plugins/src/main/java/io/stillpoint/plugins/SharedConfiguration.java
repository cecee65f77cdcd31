package io.stillpoint.plugins;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lists the instances and settings, and changes those of all servers (OPS-19). A change is checked
 * before anything is saved. Its method returns the ID of the rollout's job, once this server has
 * made it. Methods block, and throw {@link AdminException}. Thread safe.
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
   * An instance as it runs, or else as it is defined. It has no secrets.
   *
   * @param backend its factory PID if no installed backend has that
   * @param owners more than one is an error
   * @param inEffect false if the server has not opened the instance
   */
  record InstanceSummary(
      String name,
      String backend,
      List<Owner> owners,
      boolean inEffect,
      Map<String, String> settings) {}

  /**
   * A key that is set.
   *
   * @param owners more than one is an error
   * @param value the one in effect, without secrets; empty if none is
   */
  record SettingSummary(String key, List<Owner> owners, Optional<String> value) {}

  /** Where the change of an instance was saved. */
  sealed interface Change {
    /** In the deployment. A job takes it to the other servers. */
    record RolledOut(String job) implements Change {}

    /** In this server's file, because the instance is the home. */
    record Written(Owner file) implements Change {}
  }

  /** Lists this server's instances by name, whoever owns them. Needs no metadata store. */
  List<InstanceSummary> instances();

  String addInstance(String name, String backend, Edit edit);

  /** Changes an instance of the deployment, or the home, which works while that is down. */
  Change changeInstance(String name, Edit edit);

  /**
   * Writes the instance to which the metadata store has moved into this server's files. Returns the
   * job that takes it out of the deployment, if it was declared. A former home that {@code
   * --database} defines becomes an instance of the deployment. Idempotent.
   */
  Optional<String> adoptHome(String name);

  /**
   * Tests settings from this server, and saves nothing. Without any, it checks the running
   * instance.
   *
   * @param backend empty for an existing instance
   */
  void testInstance(String name, Optional<String> backend, Edit edit);

  /** Removes an instance that holds no tables. Its database stays. */
  String removeInstance(String name);

  /** Lists the keys that are set, whoever owns them. Needs no metadata store. */
  List<SettingSummary> settings();

  /** Describes the keys that can be shared. */
  List<SettingDescription> describeSettings();

  /** Changes keys of one configuration. */
  String changeSettings(Edit edit);

  /**
   * Returns what this server lacks of another deployment's declaration, if anything. An instance or
   * a key that exists here counts as present, whatever its values.
   */
  Optional<Declaration> missingPart(Declaration saved);

  /**
   * Adds another deployment's instance or settings, with the checks of the other methods, for an
   * operator who has the server's shell.
   */
  String restore(Declaration saved);

  /** Fails unless a {@code remote.NAME} setting of this server lists exactly these pairs. */
  void requireAllowedRemotely(Map<String, String> pairs);
}
