package io.stillpoint.plugins.config;

import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.config.ConfigurationModel.Conflict;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.InstanceKeys;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Finds the mistakes that show only in a {@link ConfigurationModel} as a whole.
 *
 * @param registered the instances that backends have registered, perhaps without a configuration
 */
record ModelProblems(ConfigurationModel model, Set<String> registered) {
  /**
   * Returns the mistakes by the place where the operator should look.
   *
   * @param starting whether the server may have yet to learn of the deployment's instances
   */
  Map<String, String> find(boolean starting) {
    Map<String, String> problems = new HashMap<>();
    BiConsumer<String, String> report =
        (place, text) -> problems.merge(place, text, (first, second) -> first + " " + second);
    for (Conflict conflict : model.conflicts()) {
      report.accept(conflict.owners().get(0).name(), conflict.describe() + " " + remedy(conflict));
    }
    for (Definition definition : model.local().definitions()) {
      if (isMisnamed(definition)) {
        report.accept(
            definition.toString(),
            "The file has no effect. Add instance=NAME, or name it after one of "
                + String.join(", ", ServerKeys.ALL_PIDS)
                + ".");
      }
    }
    for (Definition definition : model.definitionsOf(Subject.settings(ServerKeys.PID))) {
      unknownPlacement(definition, Map.of())
          .filter(text -> !starting)
          .ifPresent(text -> report.accept(definition.toString(), text));
    }
    return problems;
  }

  private String remedy(Conflict conflict) {
    String effect =
        conflict.contested() ? "What runs stays as it is, but a start disables it. " : "";
    if (!conflict.owners().contains(Owner.DEPLOYMENT)) {
      return (conflict.contested() ? "What runs stays as it is. " : "")
          + "Keep only one before the next start.";
    }
    if (conflict.subject().equals(Subject.instance(model.home()))) {
      return "The home's connection is local. Run home:move --to "
          + model.home()
          + " to take it out of the deployment.";
    }
    return effect
        + "Remove it here, or run "
        + (conflict.subject().isSettings() ? "setting:unset." : "instance:remove.");
  }

  /** Finds a placement on an unknown instance, other than those that {@code old} has too. */
  Optional<String> unknownPlacement(Definition settings, Map<String, String> old) {
    return new TreeMap<>(settings.values())
        .entrySet().stream()
            .filter(entry -> ServerKeys.placesTables(entry.getKey()))
            .filter(entry -> !isKnown(entry.getValue()) && !old.entrySet().contains(entry))
            .findFirst()
            .map(entry -> entry + ": this server has no such instance; see instance:list.");
  }

  private boolean isKnown(String instance) {
    return registered.contains(instance)
        || !model.definitionsOf(Subject.instance(instance)).isEmpty();
  }

  /** Returns whether a file seems to be meant for the server, although no component reads it. */
  static boolean isMisnamed(Definition definition) {
    return definition.pid().matches("(io\\.)?stillpoint.*")
        && !definition.values().containsKey(InstanceKeys.INSTANCE.key())
        && !configuresServer(definition);
  }

  static boolean configuresServer(Definition definition) {
    return !definition.factory() && ServerKeys.ALL_PIDS.contains(definition.pid());
  }
}
