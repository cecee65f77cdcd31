package io.stillpoint.plugins.config;

import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.BackupKeys;
import io.stillpoint.server.config.ConfigurationTracker;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares a {@link ConfigurationModel} with what runs, and decides which differences are safe to
 * apply (OPS-5). It changes nothing.
 *
 * @param validator returns why a component would reject its settings
 * @param starting whether the server has yet to serve, so that it has no state to keep
 */
record ConfigurationPlanner(
    ConfigurationModel model,
    ModelProblems problems,
    Map<Subject, Definition> running,
    ChangeGuard guard,
    Function<Definition, Optional<String>> validator,
    boolean starting) {
  /** What to do about one difference. */
  sealed interface Step {
    /** Hands a definition to its component at once. */
    record Load(Definition wanted) implements Step {}

    /** Tries new settings of an instance, and then restarts it. */
    record Update(Definition wanted) implements Step {}

    /** Deletes the configuration. */
    record Unload() implements Step {}

    /** Leaves things as they are. */
    record Skip(Outcome outcome) implements Step {}
  }

  /**
   * Returns the steps in order. Settings precede instances, so that a start opens no database
   * before the components know, for example, where backups go.
   */
  Map<Subject, Step> plan() {
    Map<Subject, Step> steps = new LinkedHashMap<>();
    // A file whose instance must keep running cannot define another, perhaps on the same database.
    Set<Owner> heldBack = new HashSet<>();
    running.forEach((subject, old) -> {
      if (wanted(subject).isEmpty()) {
        Step step = planRemoval(old);
        steps.put(subject, step);
        if (step instanceof Step.Skip && old.owner().isLocal()) {
          heldBack.add(old.owner());
        }
      }
    });
    for (Subject subject : model.subjects()) {
      wanted(subject)
          .filter(wanted -> !heldBack.contains(wanted.owner()))
          .flatMap(this::planChange)
          .ifPresent(step -> steps.put(subject, step));
    }
    return steps;
  }

  private Optional<Definition> wanted(Subject subject) {
    return model.resolve(
        subject, starting ? Optional.empty() : Optional.ofNullable(running.get(subject)));
  }

  private Optional<Step> planChange(Definition wanted) {
    for (Definition source : model.definitionsOf(wanted.subject())) {
      Optional<Step> refusal = refuseIfUnreadable(source);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    Definition old = running.get(wanted.subject());
    if (wanted.equals(old)) {
      return Optional.empty();
    }
    return Optional.of(
        wanted.subject().isSettings() ? planSettings(old, wanted) : planInstance(old, wanted));
  }

  private Step planInstance(@Nullable Definition old, Definition wanted) {
    String name = wanted.instance();
    if (!name.equals(model.home())
        && !guard.isHome(name)
        && guard.openingProblem(name).isPresent()) {
      return new Step.Skip(new Outcome.Deferred());
    }
    if (old == null || name.isEmpty()) {
      return new Step.Load(wanted);
    }
    if (old.pid().equals(wanted.pid())) {
      return new Step.Update(wanted);
    }
    if (old.owner().kind() == Owner.Kind.FILE && old.owner().equals(wanted.owner())) {
      // The same file name reads as another PID: a backend with a hyphenated PID has come or gone.
      return new Step.Load(wanted);
    }
    return whyNeeded(old)
        .filter(why -> guard.holdsData(name))
        .map(why -> refuse(wanted, "It selects another backend than " + old + ", but " + why))
        .orElse(new Step.Load(wanted));
  }

  private Step planSettings(@Nullable Definition old, Definition wanted) {
    Optional<String> harm =
        wanted.pid().equals(ServerKeys.PID)
            ? serverProblem(old == null ? Map.of() : old.values(), wanted)
            : emptiedStoreProblem(old, wanted);
    if (harm.isPresent()) {
      return refuse(wanted, harm.get());
    }
    Optional<String> invalid = validator.apply(wanted);
    if (invalid.isEmpty()) {
      return new Step.Load(wanted);
    }
    if (wanted.pid().equals(BackupKeys.PID) && (starting || (old != null && old.isDisabled()))) {
      // The component has only the file's part of its settings, which may lack the store.
      Definition disabled = wanted.disabled(invalid.get());
      return disabled.equals(old)
          ? new Step.Skip(new Outcome.Refused(wanted, invalid.get()))
          : new Step.Load(disabled);
    }
    // At a start, the engine ignores unknown keys.
    return starting ? new Step.Load(wanted) : refuse(wanted, invalid.get());
  }

  private Optional<String> emptiedStoreProblem(@Nullable Definition old, Definition wanted) {
    boolean emptied =
        model.localDefinition(wanted.subject()).map(file -> file.values().isEmpty()).orElse(true);
    if (old == null || !emptied || SettingGroup.BACKUP_STORE.isSetBy(wanted)) {
      return Optional.empty();
    }
    String change = old.owner().isLocal() ? "The file is empty" : "No store is declared";
    return whyNeeded(old).map(why -> change + ", but " + why);
  }

  /** Checks the changed settings of {@code stillpoint.cfg} that refer to something outside it. */
  private Optional<String> serverProblem(Map<String, String> old, Definition wanted) {
    String keyName = ServerKeys.MASTER_KEY.key();
    String masterKey = wanted.values().getOrDefault(keyName, "");
    try {
      if (!masterKey.equals(old.get(keyName))) {
        SecretReference.parse(keyName, masterKey).resolve();
      }
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of(keyName + " is unusable: " + e.getMessage() + ".");
    }
    String home = ServerKeys.home(wanted.values());
    // After home:move, an unchanged home= still leads to the metadata store.
    Optional<String> homeProblem =
        home.equals(ServerKeys.home(old)) ? Optional.empty() : newHomeProblem(home);
    return homeProblem.or(() ->
        model
            .localDefinition(wanted.subject())
            .flatMap(file -> problems.unknownPlacement(file, old)));
  }

  private Optional<String> newHomeProblem(String home) {
    Subject instance = Subject.instance(home);
    boolean onlyDeclared =
        !model.definitionsOf(instance).isEmpty() && model.localDefinition(instance).isEmpty();
    return onlyDeclared
        ? Optional.of(
            "home=%s: the home's connection must be local. Run home:move --to %<s, which writes its file."
                .formatted(home))
        : guard.homeProblem(home);
  }

  private Step planRemoval(Definition old) {
    boolean contested = !model.definitionsOf(old.subject()).isEmpty();
    if (contested && !guard.isHome(old.instance())) {
      return new Step.Unload();
    }
    return refuseIfUnreadable(old)
        .or(() -> whyNeeded(old).map(why -> refuseRemoval(old, why)))
        .orElse(new Step.Unload());
  }

  private Step refuseRemoval(Definition old, String why) {
    if (!old.owner().isLocal()) {
      return refuse(old, "It is no longer declared, but " + why);
    }
    if (model.local().modified().containsKey(old.owner())) {
      return refuse(old, "The key instance has changed, but " + why);
    }
    return new Step.Skip(
        new Outcome.Refused(
            old,
            "The file was deleted or renamed, but "
                + why
                + " It keeps running. Restore the file before the next start."));
  }

  /** Returns why the server cannot do without a configuration, as a clause. */
  private Optional<String> whyNeeded(Definition old) {
    String instance = old.instance();
    if (old.pid().equals(ServerKeys.PID)) {
      // Without the file, the default instance would become the home instance.
      return guard
          .homeProblem(ServerKeys.HOME.defaultValue())
          .filter(why -> old.owner().isLocal())
          .map(why -> "it names the home instance.");
    }
    if (old.subject().isSettings()) {
      // Without the file, backups would go to the data folder, unencrypted.
      boolean setsStore =
          SettingGroup.BACKUP_STORE.valuesIn(old).values().stream()
              .anyMatch(value -> !value.isEmpty());
      return setsStore && old.owner().isLocal()
          ? Optional.of("it sets the backup store. To use the default one, write only store=.")
          : Optional.empty();
    }
    if (guard.isHome(instance)) {
      return Optional.of("the instance '" + instance + "' holds this server's metadata store.");
    }
    return guard.holdsData(instance)
        ? Optional.of(
            "the instance '"
                + instance
                + "' holds tables. To remove it, swap or delete them first.")
        : Optional.empty();
  }

  private Optional<Step> refuseIfUnreadable(Definition definition) {
    return Optional.ofNullable(model.local().unreadable().get(definition.owner()))
        .map(reason -> refuse(definition, "The file cannot be read. " + reason));
  }

  private Step refuse(Definition definition, String reason) {
    boolean runs = running.containsKey(definition.subject());
    return new Step.Skip(
        new Outcome.Refused(
            definition, runs ? ConfigurationTracker.withPreviousSettings(reason) : reason));
  }
}
