package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.plugins.SettingDescription;
import io.stillpoint.plugins.config.ConfigurationWatcher;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Knows the configurations that have shared keys. Thread safe. */
@Component(service = SettingsCatalog.class)
public final class SettingsCatalog {
  private final Map<String, List<SettingDescription>> descriptions = new ConcurrentHashMap<>();

  @Reference volatile List<SharedSettings> configurations;
  @Reference ConfigurationWatcher watcher;

  List<SharedSettings> all() {
    return configurations.stream().sorted(Comparator.comparing(SharedSettings::prefix)).toList();
  }

  /** Returns the configuration with the longest prefix of a key. */
  SharedSettings ownerOf(String key) {
    return all().stream()
        .filter(each -> key.startsWith(each.prefix()))
        .max(Comparator.comparing(each -> each.prefix().length()))
        .orElseThrow(() -> new AdminException("The engine is not running."));
  }

  /** Describes the keys of a configuration, with its prefix. */
  List<SettingDescription> describe(SharedSettings owner) {
    return descriptions.computeIfAbsent(
        owner.pid(),
        pid ->
            owner.describe().stream()
                .map(each -> SettingDescription.of(owner.prefix(), each))
                .toList());
  }

  /** Returns whether a key, with its prefix, is declared and does not belong to one server. */
  boolean isShareable(SharedSettings owner, String key) {
    return describe(owner).stream()
        .anyMatch(each -> each.role() != SettingDescription.Role.PER_SERVER && each.covers(key));
  }

  /** Checks shared keys together with this server's own, which the next start would need. */
  void validate(Declaration.Settings settings) {
    SharedSettings owner =
        all().stream()
            .filter(each -> each.pid().equals(settings.pid()))
            .findAny()
            .orElseThrow(
                () -> new AdminException("This server does not know " + settings.title() + "."));
    for (String key : settings.values().keySet()) {
      if (!isShareable(owner, owner.prefix() + key)) {
        throw new AdminException(
            owner.prefix() + key + " is not a setting that servers share; see setting:help.");
      }
    }
    try {
      Map<String, String> combined = new HashMap<>(settings.values());
      combined.putAll(watcher.folders().ownSettings(settings.pid()));
      owner.validate(combined);
    } catch (IOException | IllegalArgumentException e) {
      throw new AdminException(Failures.message(e).replaceFirst("\\.?$", "."));
    }
  }

  /**
   * See {@link DeploymentTarget#settingDigests}. Each server may keep its secrets and mounts
   * elsewhere.
   */
  Map<String, String> digests() {
    Map<String, String> digests = new TreeMap<>();
    for (SharedSettings owner : all()) {
      withPrefix(owner, watcher.values(owner.pid()))
          .forEach(
              (key, value) -> {
                boolean comparable =
                    describe(owner).stream()
                        .anyMatch(
                            each ->
                                isTheSameEverywhere(each.role(), value)
                                    && each.covers(key)
                                    && !each.fallback().equals(value));
                if (comparable) {
                  digests.put(key, Integer.toHexString(value.hashCode()));
                }
              });
    }
    return digests;
  }

  private static boolean isTheSameEverywhere(SettingDescription.Role role, String value) {
    return switch (role) {
      case PLAIN, ADDRESS -> true;
      case RESOURCE -> value.contains("://");
      case SECRET, PER_SERVER -> false;
    };
  }

  static SortedMap<String, String> withPrefix(SharedSettings owner, Map<String, String> values) {
    SortedMap<String, String> prefixed = new TreeMap<>();
    values.forEach((key, value) -> prefixed.put(owner.prefix() + key, value));
    return prefixed;
  }
}
