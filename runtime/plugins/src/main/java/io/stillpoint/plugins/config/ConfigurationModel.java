package io.stillpoint.plugins.config;

import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.BackupKeys;
import io.stillpoint.server.config.ServerKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that a server's files, its options and the deployment define (OPS-24). Each instance
 * and each {@link SettingGroup} should have one owner. If it has several, none of them wins.
 * Immutable.
 *
 * <p>The launcher uses this class too, so it must not refer to the engine.
 */
public final class ConfigurationModel {
  /**
   * A thing with several owners, of which the first is local.
   *
   * @param contested whether they define it differently
   */
  public record Conflict(Subject subject, String thing, List<Owner> owners, boolean contested) {
    /** Returns a sentence that names the thing and its owners. */
    public String describe() {
      return "%s has more than one owner: %s."
          .formatted(thing, owners.stream().map(Owner::name).collect(Collectors.joining(" and ")));
    }
  }

  private final LocalSources local;
  private final SortedMap<Subject, List<Definition>> definitions = new TreeMap<>();

  public ConfigurationModel(LocalSources local, List<Definition> declared) {
    this.local = local;
    for (Definition definition :
        Stream.concat(local.definitions().stream(), declared.stream()).toList()) {
      definitions
          .computeIfAbsent(definition.subject(), subject -> new ArrayList<>())
          .add(definition);
    }
  }

  public LocalSources local() {
    return local;
  }

  /** Returns what is defined, the settings first. */
  public List<Subject> subjects() {
    return List.copyOf(definitions.keySet());
  }

  /** Returns each owner's definition, the local ones first. */
  public List<Definition> definitionsOf(Subject subject) {
    return List.copyOf(definitions.getOrDefault(subject, List.of()));
  }

  /** Returns what a file or an option defines, if one does. */
  public Optional<Definition> localDefinition(Subject subject) {
    return definitionsOf(subject).stream().filter(each -> each.owner().isLocal()).findFirst();
  }

  /** Returns who sets a key, or another of its group. */
  public List<Owner> ownersOf(String pid, String key) {
    return owners(settersOf(SettingGroup.of(pid, key)));
  }

  /** Returns the instance that {@code home=} names. */
  public String home() {
    return ServerKeys.home(settings(ServerKeys.PID));
  }

  /** Returns the values with which a component would start. */
  public Map<String, String> settings(String pid) {
    return resolve(Subject.settings(pid), Optional.empty())
        .map(Definition::values)
        .orElse(Map.of());
  }

  /**
   * Returns what the server should run, or empty if nothing.
   *
   * @param kept what runs now, which stays wherever owners disagree. If empty, such things are
   *     disabled
   */
  public Optional<Definition> resolve(Subject subject, Optional<Definition> kept) {
    List<Definition> all = candidates(subject);
    if (all.isEmpty()) {
      return Optional.empty();
    }
    if (subject.isSettings()) {
      return Optional.of(assemble(subject, kept));
    }
    if (all.size() > 1 && (kept.isPresent() || disagree(all))) {
      return kept;
    }
    return Optional.of(all.get(0));
  }

  /** Leaves out a declaration of the home, without which the server could not even remove it. */
  private List<Definition> candidates(Subject subject) {
    boolean localHome =
        !subject.isSettings()
            && subject.name().equals(home())
            && localDefinition(subject).isPresent();
    return definitionsOf(subject).stream()
        .filter(each -> !localHome || each.owner().isLocal())
        .toList();
  }

  /** Collects a component's settings, each group from its owner. The first owner lends its name. */
  private Definition assemble(Subject subject, Optional<Definition> kept) {
    Map<String, String> values = new HashMap<>();
    for (SettingGroup group : groupsOf(subject)) {
      Optional<Definition> source =
          isContested(group) ? kept : settersOf(group).stream().findFirst();
      source.map(group::valuesIn).ifPresent(values::putAll);
    }
    List<Definition> all = definitionsOf(subject);
    Definition first =
        all.stream().filter(each -> !each.values().isEmpty()).findFirst().orElse(all.get(0));
    Definition assembled = Definition.ofSettings(first.owner(), subject.name(), values);
    // The default store is the data folder, unencrypted, which neither owner has asked for.
    boolean lacksStore =
        subject.name().equals(BackupKeys.PID)
            && isContested(SettingGroup.BACKUP_STORE)
            && kept.map(Definition::isDisabled).orElse(true);
    return lacksStore
        ? assembled.disabled(conflictOver(SettingGroup.BACKUP_STORE).describe())
        : assembled;
  }

  /** Returns the things that have several owners. */
  public List<Conflict> conflicts() {
    List<Conflict> found = new ArrayList<>();
    definitions.forEach((subject, all) -> {
      if (subject.isSettings()) {
        groupsOf(subject).forEach(group -> found.add(conflictOver(group)));
      } else {
        found.add(
            new Conflict(
                subject,
                "The instance '" + subject.name() + "'",
                owners(all),
                disagree(candidates(subject))));
      }
    });
    found.removeIf(conflict -> conflict.owners().size() < 2);
    return found;
  }

  private Conflict conflictOver(SettingGroup group) {
    return new Conflict(
        Subject.settings(group.pid()),
        "The setting " + group,
        owners(settersOf(group)),
        isContested(group));
  }

  private List<SettingGroup> groupsOf(Subject subject) {
    return definitionsOf(subject).stream()
        .flatMap(each -> each.values().keySet().stream())
        .sorted()
        .map(key -> SettingGroup.of(subject.name(), key))
        .distinct()
        .toList();
  }

  private List<Definition> settersOf(SettingGroup group) {
    return definitionsOf(Subject.settings(group.pid())).stream().filter(group::isSetBy).toList();
  }

  private boolean isContested(SettingGroup group) {
    return settersOf(group).stream().map(group::valuesIn).distinct().count() > 1;
  }

  private static boolean disagree(List<Definition> all) {
    return !all.stream().allMatch(all.get(0)::agreesWith);
  }

  private static List<Owner> owners(List<Definition> all) {
    return all.stream().map(Definition::owner).toList();
  }
}
