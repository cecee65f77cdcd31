package io.stillpoint.engine.admin;

import java.util.Map;
import java.util.stream.Collectors;

/** One thing that every server of a deployment runs. Immutable; no component is null. */
public sealed interface Declaration {
  /** Identifies what is declared. A declaration replaces an earlier one with the same key. */
  String key();

  /** Describes the declaration for people, such as {@code instance main}. */
  String title();

  /** Returns one line with all that a person needs to declare the same again. It has no secret. */
  String details();

  /** Returns whether this declares that the thing does not exist. */
  boolean isAbsent();

  /** Returns whether this is an instance or settings, which a server holds only in memory. */
  default boolean isConfiguration() {
    return this instanceof Instance || this instanceof Settings;
  }

  /** Returns the declaration that the same thing does not exist. */
  Declaration removal();

  /**
   * The version of a backend bundle.
   *
   * @param bundle the symbolic name
   * @param version for display; empty unless the origin is JAR
   * @param sha256 the jar's digest in lowercase hexadecimal; empty unless the origin is JAR
   */
  record Plugin(String bundle, Origin origin, String version, String sha256)
      implements Declaration {
    /** Where a server gets the bundle. The names are stored. */
    public enum Origin {
      /** The jar with the digest, which the metadata store holds. */
      JAR,
      /** The server's own distribution, if that has the bundle. */
      SHIPPED,
      /** Nowhere: the bundle is not installed. */
      NONE
    }

    public static Plugin shipped(String bundle) {
      return new Plugin(bundle, Origin.SHIPPED, "", "");
    }

    public static Plugin absent(String bundle) {
      return new Plugin(bundle, Origin.NONE, "", "");
    }

    public static String keyOf(String bundle) {
      return "plugin/" + bundle;
    }

    @Override
    public String key() {
      return keyOf(bundle);
    }

    @Override
    public String title() {
      return switch (origin) {
        case JAR -> bundle + " " + version;
        case SHIPPED -> bundle + " as shipped";
        case NONE -> "the removal of " + bundle;
      };
    }

    @Override
    public String details() {
      return origin == Origin.JAR ? title() + " with the SHA-256 " + sha256 : title();
    }

    @Override
    public boolean isAbsent() {
      return origin == Origin.NONE;
    }

    @Override
    public Plugin removal() {
      return absent(bundle);
    }
  }

  /**
   * A shared instance.
   *
   * @param pid the factory PID of its backend; empty if the instance is absent
   * @param settings all but its name. Secrets are references
   */
  record Instance(String name, String pid, Map<String, String> settings) implements Declaration {
    public Instance {
      settings = Map.copyOf(settings);
    }

    public static Instance absent(String name) {
      return new Instance(name, "", Map.of());
    }

    public static String keyOf(String name) {
      return "instance/" + name;
    }

    @Override
    public String key() {
      return keyOf(name);
    }

    @Override
    public String title() {
      return (isAbsent() ? "the removal of instance " : "instance ") + name;
    }

    @Override
    public String details() {
      return isAbsent() ? title() : title() + " of " + pid + ": " + format(settings);
    }

    @Override
    public boolean isAbsent() {
      return pid.isEmpty();
    }

    @Override
    public Instance removal() {
      return absent(name);
    }
  }

  /** The shared keys of the configuration with a PID. */
  record Settings(String pid, Map<String, String> values) implements Declaration {
    public Settings {
      values = Map.copyOf(values);
    }

    public static String keyOf(String pid) {
      return "settings/" + pid;
    }

    @Override
    public String key() {
      return keyOf(pid);
    }

    @Override
    public String title() {
      return "the shared settings of " + pid + ".cfg";
    }

    @Override
    public String details() {
      return title() + ": " + format(values);
    }

    @Override
    public boolean isAbsent() {
      return values.isEmpty();
    }

    @Override
    public Settings removal() {
      return new Settings(pid, Map.of());
    }
  }

  private static String format(Map<String, String> values) {
    return values.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .sorted()
        .collect(Collectors.joining(" "));
  }
}
