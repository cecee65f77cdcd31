package io.stillpoint.launcher;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.shell.GogoSyntax;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The parsed command line (OPS-2).
 *
 * @param data the data folder, if one was given
 * @param inMemory whether to use a temporary folder and keep tables in memory
 * @param instantTables whether table operations respond only once their effect is complete
 * @param replacesLocal whether DynamoDB Local's {@code -inMemory} or {@code -sharedDb} was given
 * @param noAuth whether to serve unsigned requests on any address
 * @param dev whether this is a development server, which also has instant tables
 * @param seed the files and folders of the tables to load at the start
 * @param seedParameters the values for the parameters of the seed's templates
 * @param pin the jar of a backend to pin before the start
 * @param port the endpoint port; 0 selects a free one
 * @param startTimeout how long the server may take to become ready; empty for no limit
 * @param warmUp the longest warm-up; zero for none
 * @param drain the value of {@code --drain}; see {@link DrainTime}
 * @param command the shell command for {@link Verb#EXEC}; otherwise empty
 */
record Invocation(
    Verb verb,
    Optional<Path> data,
    boolean inMemory,
    boolean instantTables,
    boolean replacesLocal,
    boolean noAuth,
    boolean dev,
    List<Path> seed,
    Map<String, String> seedParameters,
    Optional<Path> pin,
    OptionalInt port,
    Optional<String> host,
    Optional<String> corsOrigins,
    Optional<Duration> startTimeout,
    Duration warmUp,
    Optional<Duration> drain,
    MonitoringOptions monitoring,
    DeploymentOptions deployment,
    String command) {
  static final String DEFAULT_DATA = "stillpoint-data";

  private static final List<String> UNSCOPED_COMMANDS = List.of("recover", "top");

  /** Asks about a command of the server, or a group of them, and not about the launcher. */
  private static final String SHELL_HELP = "help (?!-|(start|stop|shell|exec|cache-classes)\\b).+";

  enum Verb {
    START,
    STOP,
    SHELL,
    EXEC,
    HELP,
    VERSION
  }

  /**
   * Parses the program arguments. A shell command is forwarded with all its arguments except {@code
   * --data}, for the server to parse. That path does not load picocli, which keeps one-shot
   * commands fast. {@link LauncherOptions} parses everything else.
   *
   * @throws LaunchException with {@link ExitStatus#USAGE} if the arguments are invalid
   */
  static Invocation parse(String... args) throws LaunchException {
    Optional<Path> data = Optional.empty();
    List<String> rest = new ArrayList<>();
    for (Iterator<String> iterator = List.of(args).iterator(); iterator.hasNext(); ) {
      String arg = iterator.next();
      if (arg.equals("--data")) {
        data = dataPath(iterator.hasNext() ? iterator.next() : "");
      } else if (arg.startsWith("--data=")) {
        data = dataPath(arg.substring("--data=".length()));
      } else {
        rest.add(arg);
      }
    }
    boolean exec = !rest.isEmpty() && rest.get(0).equals("exec");
    List<String> words = exec ? rest.subList(1, rest.size()) : rest;
    if (words.isEmpty()
        || words.get(0).startsWith("-")
        || words.get(0).matches("[\\w+:]+://.*")
        || !(exec
            || words.get(0).contains(":")
            || String.join(" ", words).matches(SHELL_HELP)
            || UNSCOPED_COMMANDS.contains(words.get(0).split(" ", 2)[0]))) {
      return LauncherOptions.parse(args);
    }
    return new Invocation(
        Verb.EXEC,
        data,
        false,
        false,
        false,
        false,
        false,
        List.of(),
        Map.of(),
        Optional.empty(),
        OptionalInt.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Duration.ZERO,
        Optional.empty(),
        MonitoringOptions.NONE,
        DeploymentOptions.NONE,
        commandLine(words));
  }

  /**
   * A single argument is a complete command line. Several were already split by the user's shell.
   */
  static String commandLine(List<String> words) throws LaunchException {
    DeploymentOptions.requireAbsent(words);
    return words.size() == 1
        ? words.get(0)
        : words.stream().map(GogoSyntax::quote).collect(Collectors.joining(" "));
  }

  private static Optional<Path> dataPath(String value) throws LaunchException {
    if (value.isEmpty()) {
      throw LaunchException.usage("--data needs a value.");
    }
    return Optional.of(Path.of(value));
  }

  Path dataFolder() {
    return data.orElse(Path.of(DEFAULT_DATA));
  }
}
