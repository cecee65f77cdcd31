package io.stillpoint.plugins;

import io.stillpoint.server.config.ConfigurationProperties;
import java.util.Dictionary;
import java.util.Optional;

/**
 * The one place where an instance or a setting is defined, and can be changed. A plugin has a
 * {@link PluginOwner} instead.
 *
 * @param name for people, such as {@code etc/stillpoint.cfg} or {@code --database}
 */
public record Owner(Kind kind, String name) {
  public static final Owner DEPLOYMENT = new Owner(Kind.DEPLOYMENT, "the deployment");

  /** The kinds of places. */
  public enum Kind {
    /** A file of this server. */
    FILE,
    /** An option of this server's command line, or its environment variable. */
    OPTION,
    /** The signed record that all servers share, which commands change. */
    DEPLOYMENT
  }

  /** Returns the file with a path relative to the data folder. */
  public static Owner file(String path) {
    return new Owner(Kind.FILE, path);
  }

  public static Owner option(String name) {
    return new Owner(Kind.OPTION, name);
  }

  /** Returns the owner of a configuration in Config Admin; empty unless the server created it. */
  public static Optional<Owner> of(Dictionary<String, Object> properties) {
    return properties.get(ConfigurationProperties.OWNER_KIND) instanceof String kind
            && properties.get(ConfigurationProperties.OWNER) instanceof String name
        ? Optional.of(new Owner(Kind.valueOf(kind), name))
        : Optional.empty();
  }

  /** Returns whether only this server knows what the owner defines. */
  public boolean isLocal() {
    return kind != Kind.DEPLOYMENT;
  }

  @Override
  public String toString() {
    return name;
  }
}
