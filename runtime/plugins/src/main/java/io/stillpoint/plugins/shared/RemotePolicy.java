package io.stillpoint.plugins.shared;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.backend.SettingDescription.Role;
import io.stillpoint.engine.admin.AdminException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a remote operator from sending a secret of the server elsewhere, and from naming its files
 * (OPS-20). Methods throw {@link AdminException} to refuse.
 *
 * @param rules the values of the settings {@code remote.NAME}
 */
record RemotePolicy(Collection<String> rules) {
  /** Checks a change of an instance. An address alone is harmless. */
  void checkInstance(
      List<SettingDescription> declared, Map<String, String> before, Map<String, String> after) {
    boolean usesServersRights =
        after.keySet().stream()
                .map(key -> roleOf(declared, key))
                .anyMatch(role -> role == Role.SECRET || role == Role.RESOURCE)
            || after.values().stream().anyMatch(RemotePolicy::isReference);
    if (usesServersRights) {
      checkChange(declared, before, after);
    }
  }

  /**
   * Checks that the secrets, addresses and resources stay the same, or become an allowed
   * combination.
   */
  void checkChange(
      List<SettingDescription> declared, Map<String, String> before, Map<String, String> after) {
    Map<String, String> guarded = guarded(declared, after);
    if (!guarded.equals(guarded(declared, before))) {
      require(guarded);
    }
  }

  private static Map<String, String> guarded(
      List<SettingDescription> declared, Map<String, String> values) {
    boolean hasSecret = values.values().stream().anyMatch(RemotePolicy::isReference);
    // If a backend does not say which keys lead to its database, any of them may.
    boolean guardsAll =
        hasSecret && declared.stream().noneMatch(each -> each.role() == Role.ADDRESS);
    Map<String, String> guarded = new TreeMap<>(values);
    guarded
        .entrySet()
        .removeIf(each ->
            !guardsAll
                && roleOf(declared, each.getKey()) == Role.PLAIN
                && !isReference(each.getValue()));
    return guarded;
  }

  /** Where two families have a key, any role wins over PLAIN, which is the first. */
  private static Role roleOf(List<SettingDescription> declared, String key) {
    return declared.stream()
        .filter(each -> each.covers(key))
        .map(SettingDescription::role)
        .max(Comparator.naturalOrder())
        .orElse(Role.RESOURCE);
  }

  static boolean isReference(String value) {
    return value.matches("(?s)[\\s,]*(env|file):.+");
  }

  void require(Map<String, String> values) {
    if (values.isEmpty()) {
      throw new AdminException(
          "Only a shell on the server's machine may remove these settings. Nothing was changed.");
    }
    SortedSet<String> pairs = new TreeSet<>();
    values.forEach((key, value) -> pairs.add(key + "=" + value));
    if (rules.stream().noneMatch(rule -> pairs.equals(Set.copyOf(List.of(rule.split("\\s+")))))) {
      throw new AdminException(
          "A remote operator may use only the secrets, files and addresses that this server allows. Nothing was changed. To allow these, add to etc/stillpoint.cfg: remote.NAME="
              + String.join(" ", pairs));
    }
  }
}
