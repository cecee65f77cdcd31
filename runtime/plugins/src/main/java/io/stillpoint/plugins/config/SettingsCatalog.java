package io.stillpoint.plugins.config;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.support.concurrent.Failures;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Knows the configurations that have shared keys. Thread safe. */
@Component(service = SettingsCatalog.class)
public final class SettingsCatalog {
  private final Map<String, List<SettingDescription>> descriptions = new ConcurrentHashMap<>();

  @Reference volatile List<SharedSettings> configurations;

  public List<SharedSettings> all() {
    return configurations.stream().sorted(Comparator.comparing(SharedSettings::prefix)).toList();
  }

  /** Returns the configuration with the longest prefix of a key. */
  public SharedSettings componentOf(String key) {
    return all().stream()
        .filter(each -> key.startsWith(each.prefix()))
        .max(Comparator.comparingInt(each -> each.prefix().length()))
        .orElseThrow(() -> new AdminException("The engine is not running."));
  }

  /** Describes the keys of a configuration, with its prefix. */
  public List<SettingDescription> describe(SharedSettings component) {
    return descriptions.computeIfAbsent(
        component.pid(),
        pid ->
            component.describe().stream()
                .map(each ->
                    new SettingDescription(
                        component.prefix() + each.key(),
                        each.required(),
                        each.fallback(),
                        each.allowed(),
                        each.description(),
                        each.role()))
                .toList());
  }

  /** Returns whether a key, with its prefix, is declared and does not belong to one server. */
  public boolean isShareable(SharedSettings component, String key) {
    return describe(component).stream()
        .anyMatch(each -> each.role() != SettingDescription.Role.PER_SERVER && each.covers(key));
  }

  public Optional<SharedSettings> find(String pid) {
    return all().stream().filter(each -> each.pid().equals(pid)).findAny();
  }

  /** Returns why a component would reject settings. The listeners check theirs by themselves. */
  public Optional<String> findProblem(Definition settings) {
    try {
      find(settings.pid()).ifPresent(component -> component.validate(settings.values()));
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(Failures.message(e).replaceFirst("\\.?$", "."));
    }
  }

  /**
   * Leaves out the keys that this server does not take from the deployment, as after a downgrade.
   */
  Declaration withKnownKeys(Declaration declaration) {
    if (!(declaration instanceof Declaration.Settings settings)) {
      return declaration;
    }
    Map<String, String> values = new HashMap<>(settings.values());
    find(settings.pid())
        .ifPresent(component ->
            values.keySet().removeIf(key -> !isShareable(component, component.prefix() + key)));
    return new Declaration.Settings(settings.pid(), values);
  }

  /**
   * See {@link DeploymentTarget#settingDigests}. Each server may keep its secrets and mounts
   * elsewhere.
   */
  public Map<String, String> digests(Function<String, Map<String, String>> valuesByPid) {
    Map<String, String> digests = new TreeMap<>();
    for (SharedSettings component : all()) {
      withPrefix(component, valuesByPid.apply(component.pid()))
          .forEach((key, value) -> {
            boolean comparable =
                describe(component).stream()
                    .anyMatch(each ->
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

  public static SortedMap<String, String> withPrefix(
      SharedSettings component, Map<String, String> values) {
    SortedMap<String, String> prefixed = new TreeMap<>();
    values.forEach((key, value) -> prefixed.put(component.prefix() + key, value));
    return prefixed;
  }
}
