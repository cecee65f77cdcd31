package io.stillpoint.launcher;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.data.DevelopmentFolder;
import io.stillpoint.launcher.error.LaunchException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Supplies options from the environment: {@code STILLPOINT_PORT} stands for {@code --port}, and so
 * on.
 */
final class EnvironmentOptions {
  private static final List<String> START_OPTIONS =
      List.of(
          "port",
          "host",
          "admin-port",
          "admin-host",
          "log-format",
          "start-timeout",
          "warm-up",
          "drain",
          "seed");

  /**
   * A server in memory or with {@code --dev} takes neither these nor its data folder from the
   * environment. The container image always sets the folder.
   */
  private static final List<String> DEPLOYMENT_OPTIONS =
      List.of("database", "database-password", "master-key");

  private EnvironmentOptions() {}

  /**
   * Parses a command line, which takes precedence, with the variables that apply to its command.
   */
  static Invocation parse(Map<String, String> environment, String... args) throws LaunchException {
    Invocation explicit = Invocation.parse(args);
    if (explicit.dev() && explicit.verb() == Invocation.Verb.START) {
      refuseDeployment(environment);
    }
    List<String> options =
        new ArrayList<>(explicit.verb() == Invocation.Verb.START ? START_OPTIONS : List.of());
    if (!explicit.seed().isEmpty()) {
      // A repeated --seed would add to the variable instead of replacing it.
      options.remove("seed");
    }
    if (!explicit.inMemory() && !explicit.dev()) {
      options.add("data");
      if (explicit.verb() == Invocation.Verb.START) {
        options.addAll(DEPLOYMENT_OPTIONS);
      }
    }
    List<String> variables = new ArrayList<>();
    List<String> combined = new ArrayList<>(List.of(args));
    for (String option : options) {
      String variable = "STILLPOINT_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
      String value = environment.getOrDefault(variable, "");
      // Kubernetes sets STILLPOINT_PORT=tcp://... if there is a Service named "stillpoint".
      if (!value.isEmpty() && !value.startsWith("tcp://")) {
        variables.add(variable);
        combined.add(0, "--" + option + "=" + value);
      }
    }
    Invocation invocation = variables.isEmpty() ? explicit : parseCombined(combined, variables);
    if (invocation.deployment().database().isEmpty()
        && combined.stream().anyMatch(arg -> arg.startsWith(DeploymentOptions.PASSWORD))) {
      // The server would otherwise put the tables in SQLite.
      throw LaunchException.usage(
          "A database's password is given, but neither --database nor STILLPOINT_DATABASE.");
    }
    if (invocation.seed().isEmpty() && !invocation.seedParameters().isEmpty()) {
      throw LaunchException.usage("--seed-parameter needs a template. Add --seed.");
    }
    return invocation;
  }

  /** Refuses {@code --dev} in the environment of a real server, whose clients it would receive. */
  private static void refuseDeployment(Map<String, String> environment) throws LaunchException {
    if (!environment.getOrDefault("STILLPOINT_DATABASE", "").isEmpty()) {
      throw LaunchException.usage(
          "--dev has its own storage, and cannot be combined with STILLPOINT_DATABASE. Unset that variable.");
    }
    String data = environment.getOrDefault("STILLPOINT_DATA", "");
    if (!data.isEmpty()
        && DataFolder.hasSeenKeys(Path.of(data))
        && !new DevelopmentFolder(Path.of(data)).exists()) {
      throw LaunchException.usage(
          "--dev is refused, because the folder of STILLPOINT_DATA has access keys.");
    }
  }

  private static Invocation parseCombined(List<String> combined, List<String> variables)
      throws LaunchException {
    try {
      return Invocation.parse(combined.toArray(String[]::new));
    } catch (LaunchException e) {
      throw new LaunchException(
          e.status(),
          "Check the environment (" + String.join(", ", variables) + "). " + e.getMessage());
    }
  }
}
