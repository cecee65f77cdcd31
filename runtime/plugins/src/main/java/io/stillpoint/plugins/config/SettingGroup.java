package io.stillpoint.plugins.config;

import io.stillpoint.server.config.BackupKeys;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys that one owner must set together. Most keys stand alone. The backup store, a bucket and
 * a schedule each have several, so that one owner's credentials never go to another's address.
 *
 * @param name the key, or what all of the keys begin with, such as {@code bucket.imports}
 */
record SettingGroup(String pid, String name) {

  static final SettingGroup BACKUP_STORE = new SettingGroup(BackupKeys.PID, BackupKeys.STORE);

  static SettingGroup of(String pid, String key) {
    int lastDot = key.lastIndexOf('.');
    return new SettingGroup(
        pid, pid.equals(BackupKeys.PID) && lastDot > 0 ? key.substring(0, lastDot) : key);
  }

  /** Returns those of a definition's values that belong to this group. */
  Map<String, String> valuesIn(Definition definition) {
    if (!pid.equals(BackupKeys.PID)) {
      // A lookup, because there may be thousands of placements and quotas.
      String value = pid.equals(definition.pid()) ? definition.values().get(name) : null;
      return value == null ? Map.of() : Map.of(name, value);
    }
    Map<String, String> values = new HashMap<>(definition.values());
    values.keySet().removeIf(key -> !equals(of(definition.pid(), key)));
    return values;
  }

  boolean isSetBy(Definition definition) {
    return !valuesIn(definition).isEmpty();
  }

  /** Returns the name that commands use. */
  @Override
  public String toString() {
    return pid.equals(BackupKeys.PID) ? "backup." + name : name;
  }
}
