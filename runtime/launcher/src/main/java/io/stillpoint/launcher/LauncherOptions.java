package io.stillpoint.launcher;

import static io.stillpoint.launcher.error.LaunchException.usage;

import io.stillpoint.launcher.Invocation.Verb;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.Suggestions;
import io.stillpoint.server.config.SuppliedKey;
import io.stillpoint.support.concurrent.Failures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Declares and validates the launcher's options. Before the first build, {@code bin/stillpoint}
 * prints a copy of the help from {@code src/main/help/usage.txt}; a test keeps that copy in sync.
 */
@Command(
    header = "Stillpoint, a DynamoDB-compatible table server.",
    synopsisHeading = "%nUsage:%n",
    customSynopsis = {
      "  bin/stillpoint [start] [--data DIR | --in-memory] [--dev] [OPTION...]",
      "  bin/stillpoint stop   [--data DIR]",
      "  bin/stillpoint shell  [--data DIR]",
      "  bin/stillpoint exec COMMAND  [--data DIR]",
      "  bin/stillpoint SCOPE:COMMAND [--data DIR]    (short for exec)",
      "  bin/stillpoint --url URL [COMMAND]           (another machine; needs STILLPOINT_TOKEN)",
      "  bin/stillpoint cache-classes                 (speeds up later starts; normally automatic)"
    },
    optionListHeading = "%nOptions:%n",
    exitCodeListHeading =
        "%nExit status (exec returns the command's status; 127 means no such command):%n",
    footerHeading = "%nExamples:%n",
    footer = {
      "  bin/stillpoint --port 8001",
      "  bin/stillpoint --database postgres://app@db/tables --database-password env:DB_PASSWORD",
      "  bin/stillpoint --dev --seed examples/cities/seed",
      "  bin/stillpoint exec help    (lists the commands of a running server)",
      "  bin/stillpoint table:describe Music --json"
    },
    sortOptions = false,
    usageHelpWidth = 100)
final class LauncherOptions {
  static final String DEFAULT_PROGRAM = "bin/stillpoint";
  private static final int MAX_PORT = 65_535;
  private static final int MAX_DRAIN_SECONDS = 3600;
  private static final int DEFAULT_WARM_UP_SECONDS = 20;
  private static final int MAX_WARM_UP_SECONDS = 3600;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Data folder, created if missing (default: ./" + Invocation.DEFAULT_DATA + ").")
  @Nullable Path data;

  @Option(
      names = DeploymentOptions.DATABASE,
      paramLabel = "URL",
      description = "Use a postgres://, mongodb:// or cassandra:// database, not SQLite.")
  @Nullable String database;

  @Option(
      names = DeploymentOptions.PASSWORD,
      paramLabel = "REF",
      description = "The database's password, as file:PATH or env:NAME.")
  @Nullable String databasePassword;

  @Option(
      names = DeploymentOptions.MASTER_KEY,
      paramLabel = "REF",
      description = "The key that all servers of a database share, as file:PATH or env:NAME.")
  @Nullable String masterKey;

  @Option(names = "--in-memory", description = "Keep tables in memory; they are lost on exit.")
  boolean inMemory;

  @Option(
      names = "--dev",
      description = "For development: resets and item editing. In memory without --data.")
  boolean dev;

  @Option(
      names = "--seed",
      paramLabel = "FILE|DIR",
      description = "First create missing tables from templates and items. Can be repeated.")
  List<Path> seed = new ArrayList<>();

  @Option(
      names = "--seed-parameter",
      paramLabel = "NAME=VALUE",
      description = "Set a parameter of the seed's templates. Can be repeated.")
  Map<String, String> seedParameters = new TreeMap<>();

  @Option(
      names = "--pin",
      paramLabel = "JAR",
      description = "First pin this backend, if the server cannot start with its own.")
  @Nullable Path pin;

  @Option(
      names = "--instant-tables",
      description = "Create, update and delete tables before responding, like an emulator.")
  boolean instantTables;

  @Option(
      names = "--no-auth",
      description = "Accept any credentials on any address. Only for tests and development.")
  boolean noAuth;

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "Endpoint port (default: 8000; 0 selects a free port).")
  @Nullable Integer port;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Endpoint address (default: 127.0.0.1; others need a key or --no-auth).")
  @Nullable String host;

  @Option(
      names = "--cors",
      paramLabel = "ORIGINS",
      description = "The web pages that may call the endpoint, separated by commas.")
  @Nullable String cors;

  @Option(
      names = "--admin-port",
      paramLabel = "N",
      description = "Port of the web console and metrics (default: first free from 9800).")
  @Nullable Integer adminPort;

  @Option(
      names = "--admin-host",
      paramLabel = "IP",
      description = "Address of the web console and metrics (default: 127.0.0.1).")
  @Nullable String adminHost;

  @Option(names = "--log-format", paramLabel = "NAME", description = "text (default) or json.")
  @Nullable String logFormat;

  @Option(
      names = "--start-timeout",
      paramLabel = "N",
      description = "Exit if not ready after N seconds (default: 0, keep trying).")
  @Nullable Integer startTimeout;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      description =
          "Warm up for N seconds if other servers are serving (default: "
              + DEFAULT_WARM_UP_SECONDS
              + ").")
  @Nullable Integer warmUp;

  @Option(
      names = "--drain",
      paramLabel = "N",
      description = "Serve N seconds after SIGTERM (default: 5 with --database or --host).")
  @Nullable Integer drain;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  @Option(names = "--version", versionHelp = true, description = "Show the version.")
  boolean version;

  @Parameters(hidden = true)
  List<String> operands = new ArrayList<>();

  /** Parses a command line that is not a valid shell command; see {@link Invocation#parse}. */
  static Invocation parse(String... args) throws LaunchException {
    try {
      return parseUnredacted(args);
    } catch (LaunchException e) {
      throw new LaunchException(
          e.status(), DeploymentOptions.redact(Failures.message(e), List.of(args)));
    }
  }

  private static Invocation parseUnredacted(String... args) throws LaunchException {
    LauncherOptions options = new LauncherOptions();
    CommandLine parser = new CommandLine(options);
    try {
      parser
          .setExpandAtFiles(false)
          .setOverwrittenOptionsAllowed(true)
          .parseArgs(DynamoDbLocalFlags.translate(args));
    } catch (UnmatchedArgumentException e) {
      // Without its value, which may be a secret.
      String unknown = e.getUnmatched().get(0).split("=", 2)[0];
      Optional<String> suggestion =
          Suggestions.forOption(unknown, parser.getCommandSpec().optionsMap().keySet());
      throw usage("Unknown option: '" + unknown + "'." + suggestion.map(" "::concat).orElse(""));
    } catch (ParameterException e) {
      throw usage(e.getMessage() + ".");
    }
    Verb verb = options.validatedVerb();
    if (verb == Verb.STOP || verb == Verb.SHELL) {
      DeploymentOptions.requireAbsent(List.of(args));
    }
    return new Invocation(
        verb,
        Optional.ofNullable(options.data),
        options.inMemory || (options.dev && options.data == null),
        options.instantTables || options.dev,
        DynamoDbLocalFlags.replacesLocal(args),
        options.noAuth,
        options.dev,
        List.copyOf(options.seed),
        Map.copyOf(options.seedParameters),
        Optional.ofNullable(options.pin),
        options.port == null ? OptionalInt.empty() : OptionalInt.of(options.port),
        Optional.ofNullable(options.host),
        Optional.ofNullable(options.cors),
        Optional.ofNullable(options.startTimeout)
            .filter(seconds -> seconds > 0)
            .map(Duration::ofSeconds),
        Duration.ofSeconds(Objects.requireNonNullElse(options.warmUp, DEFAULT_WARM_UP_SECONDS)),
        Optional.ofNullable(options.drain).map(Duration::ofSeconds),
        options.monitoring(),
        DeploymentOptions.parse(options.database, options.databasePassword, options.masterKey),
        "");
  }

  private MonitoringOptions monitoring() {
    return new MonitoringOptions(adminPort, adminHost, logFormat);
  }

  private Verb validatedVerb() throws LaunchException {
    String name = operands.isEmpty() ? "start" : operands.get(0);
    if (help || name.equals("help")) {
      return Verb.HELP;
    }
    if (version) {
      return Verb.VERSION;
    }
    if (name.contains("://")) {
      throw usage("Put --database before the URL of a database, or --url before that of a server.");
    }
    if (!name.equals("start") && (inMemory || port != null || host != null)) {
      throw usage("--in-memory, --port and --host apply only to start.");
    }
    if (!name.equals("start") && (instantTables || noAuth)) {
      throw usage((noAuth ? "--no-auth" : "--instant-tables") + " applies only to start.");
    }
    checkDevelopment(name.equals("start"));
    if (startTimeout != null && (!name.equals("start") || startTimeout < 0)) {
      throw usage("--start-timeout applies only to start, and takes a number of seconds.");
    }
    if (warmUp != null && (!name.equals("start") || warmUp < 0 || warmUp > MAX_WARM_UP_SECONDS)) {
      throw usage(
          "--warm-up applies only to start, and takes 0 to " + MAX_WARM_UP_SECONDS + " seconds.");
    }
    if (drain != null && (!name.equals("start") || drain < 0 || drain > MAX_DRAIN_SECONDS)) {
      throw usage(
          "--drain applies only to start, and takes 0 to " + MAX_DRAIN_SECONDS + " seconds.");
    }
    Verb verb =
        switch (name) {
          case "start" -> Verb.START;
          case "stop" -> Verb.STOP;
          case "shell" -> Verb.SHELL;
          // The script handles the valid form of this command.
          case "cache-classes" -> throw usage("cache-classes takes no arguments.");
          case "exec" -> throw usage("exec needs a command, for example: exec 'table:list'.");
          default -> throw usage("Unknown command '" + name + "'.");
        };
    if (operands.size() > 1) {
      throw usage("Unexpected argument '" + operands.get(1) + "'.");
    }
    if (inMemory && data != null) {
      throw usage("--in-memory and --data cannot be combined.");
    }
    if (port != null && (port < 0 || port > MAX_PORT)) {
      throw usage("--port takes a number from 0 (any free port) to 65535, not '" + port + "'.");
    }
    if ("".equals(host)) {
      throw usage("--host needs a value.");
    }
    monitoring().validate(verb == Verb.START);
    return verb;
  }

  private void checkDevelopment(boolean starting) throws LaunchException {
    if (!starting && (dev || !seed.isEmpty() || cors != null)) {
      throw usage("--dev, --seed and --cors apply only to start.");
    } else if ((dev || inMemory) && database != null) {
      throw usage(
          "--dev and --in-memory have their own storage, and cannot be combined with --database.");
    } else if (dev && SuppliedKey.isPresent()) {
      throw usage("--dev is refused, because the environment supplies an access key.");
    } else if (!starting && pin != null) {
      throw usage("--pin applies only to start.");
    }
    for (Path path : seed) {
      if (path.toString().isEmpty() || !Files.exists(path)) {
        throw usage("--seed takes a file or a folder, and '" + path + "' does not exist.");
      }
    }
  }

  /** Returns the help text, using the name by which the program was invoked. */
  static String helpText(String program) {
    Map<String, String> statuses = new TreeMap<>();
    for (ExitStatus status : ExitStatus.values()) {
      statuses.put(Integer.toString(status.code()), status.description());
    }
    CommandLine parser = new CommandLine(new LauncherOptions());
    parser.getCommandSpec().usageMessage().exitCodeList(statuses);
    return parser.getUsageMessage(CommandLine.Help.Ansi.OFF).replace(DEFAULT_PROGRAM, program);
  }
}
