package io.stillpoint.server.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Converts between settings and the properties of a configuration in Config Admin.
 *
 * <p>Config Admin refuses two keys that differ only in case, but {@code place.Orders} and {@code
 * place.orders} are about different tables. Such keys get a suffix on their way through it.
 */
public final class ConfigurationProperties {
  /** The location in Config Admin that lets any bundle receive a configuration. */
  public static final String ANY_BUNDLE = "?";

  /** The name of the configuration's owner, such as {@code etc/stillpoint.cfg}. */
  public static final String OWNER = ".owner";

  /** The kind of that owner. */
  public static final String OWNER_KIND = ".ownerKind";

  /** If present, why the component must use neither these settings nor its defaults. */
  public static final String DISABLED = ".disabled";

  /** The keys that Config Admin and the server add to the settings. */
  public static final Set<String> ADDED_KEYS =
      Set.of("service.pid", "service.factoryPid", OWNER, OWNER_KIND);

  /** The PID of the status that the server publishes until it has caught up with the deployment. */
  public static final String STARTUP_PID = "stillpoint.startup";

  private static final String CASE_VARIANT = " (case variant)";

  private ConfigurationProperties() {}

  /** Returns properties whose keys differ in more than case. */
  public static Map<String, Object> encode(Map<String, String> settings) {
    Map<String, Object> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    // Lowercase first, so that a component that does not decode finds port, and rejects Port.
    for (Map.Entry<String, String> setting : new TreeMap<>(settings).descendingMap().entrySet()) {
      String key = setting.getKey();
      while (properties.containsKey(key)) {
        key += CASE_VARIANT;
      }
      properties.put(key, setting.getValue());
    }
    return properties;
  }

  /** Returns the settings under their own keys, without the {@link #ADDED_KEYS}. */
  public static Map<String, String> decode(Map<String, ?> properties) {
    Map<String, String> settings = new HashMap<>();
    properties.forEach(
        (key, value) -> settings.put(key.replace(CASE_VARIANT, ""), String.valueOf(value)));
    settings.keySet().removeAll(ADDED_KEYS);
    return settings;
  }
}
