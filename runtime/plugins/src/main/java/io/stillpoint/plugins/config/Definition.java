package io.stillpoint.plugins.config;

import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.support.config.InstanceKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * An instance, or settings of one component, as one owner defines them. Immutable.
 *
 * @param factory whether the PID is a factory PID
 * @param values may contain secrets
 */
public record Definition(Owner owner, String pid, boolean factory, Map<String, String> values) {
  public Definition {
    values = Map.copyOf(values);
  }

  /** Defines an instance of the backend with a factory PID. */
  public static Definition ofInstance(
      Owner owner, String pid, String name, Map<String, String> settings) {
    Map<String, String> values = new HashMap<>(settings);
    values.put(InstanceKeys.INSTANCE.key(), name);
    return new Definition(owner, pid, true, values);
  }

  public static Definition ofSettings(Owner owner, String pid, Map<String, String> values) {
    return new Definition(owner, pid, false, values);
  }

  static Definition of(ConfigurationFile file, Set<String> backendPids) {
    return new Definition(
        Owner.file(file.toString()),
        file.pid(backendPids),
        file.hasLabel(backendPids),
        file.values());
  }

  /** Returns what Config Admin is to hold. */
  public Map<String, Object> properties() {
    Map<String, Object> properties = ConfigurationProperties.encode(values);
    properties.put(ConfigurationProperties.OWNER, owner.name());
    properties.put(ConfigurationProperties.OWNER_KIND, owner.kind().name());
    return properties;
  }

  /** Returns whether another owner defines the same. */
  boolean agreesWith(Definition other) {
    return pid.equals(other.pid) && values.equals(other.values);
  }

  /** Returns this definition for a component that must not run. */
  Definition disabled(String reason) {
    Map<String, String> marked = new HashMap<>(values);
    marked.put(ConfigurationProperties.DISABLED, reason);
    return new Definition(owner, pid, factory, marked);
  }

  boolean isDisabled() {
    return values.containsKey(ConfigurationProperties.DISABLED);
  }

  /** Returns the name of the instance, or an empty string. */
  public String instance() {
    return values.getOrDefault(InstanceKeys.INSTANCE.key(), "");
  }

  /** Returns the values other than the instance's name. */
  public Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(values);
    settings.remove(InstanceKeys.INSTANCE.key());
    return settings;
  }

  public Subject subject() {
    if (!instance().isEmpty()) {
      return Subject.instance(instance());
    }
    return factory
        ? new Subject(Subject.Kind.UNNAMED_INSTANCE, owner.name())
        : Subject.settings(pid);
  }

  /** Says where to find this definition, and omits the values. */
  @Override
  public String toString() {
    if (owner.isLocal()) {
      return owner.name();
    }
    return owner + (factory ? "'s instance " + instance() : "'s settings");
  }
}
