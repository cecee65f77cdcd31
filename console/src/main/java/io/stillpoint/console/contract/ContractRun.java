package io.stillpoint.console.contract;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.BackendBundles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the coordination matrix against scratch databases. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("contract:run")
@Command(
    header = "Runs metadata store crash tests on scratch databases.",
    description =
        "Runs concurrency and crash scenarios in a separate process against scratch databases, and writes matrix.tsv and matrix.md. A control scenario disables one safeguard and passes if the expected failure appears. A full run takes minutes and is CPU-intensive.",
    footer = {
      "  contract:run /srv/contract",
      "  contract:run /srv/contract main docs ring --rows COORD-2/"
    })
public final class ContractRun extends ShellCommand {
  private static final String VARIABLE_PREFIX = "STILLPOINT_CONTRACT_";

  /** The backends whose scenarios need a database server. */
  private static final List<String> BACKENDS = List.of("postgres", "mongodb", "cassandra");

  @Reference TckRunner runner;
  @Reference volatile Optional<BackendBundles> bundleService;

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "The path of a new folder for the report.")
  Path folder;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "INSTANCE",
      description =
          "Besides SQLite, test the database servers of these PostgreSQL, MongoDB or Cassandra instances. Their logins must be allowed to create databases or keyspaces.")
  List<String> instances = new ArrayList<>();

  @Option(
      names = "--rows",
      paramLabel = "REGEX",
      description = "Run only the scenarios whose title contains a match.")
  String rows = "";

  @Override
  protected String execute() {
    if (!folder.isAbsolute()) {
      throw usageError("FOLDER must be an absolute path.");
    }
    requireValidRows();
    Map<String, String> environment = connectionSettings();
    try {
      TckRunner.Result result =
          runner.run(folder, rows, environment, ProgressReporter::printToSession);
      if (!result.passed()) {
        throw CommandException.failed(result.summary());
      }
      return result.summary();
    } catch (FileAlreadyExistsException e) {
      throw CommandException.failed(folder + " already exists. Specify a new folder.");
    } catch (IOException e) {
      throw CommandException.failed("Cannot run the TCK: " + e.getMessage() + ".");
    }
  }

  /** The parser must not do this: compiling can take long, and parsing precedes authorization. */
  private void requireValidRows() {
    try {
      var _ = Pattern.compile(rows);
    } catch (PatternSyntaxException e) {
      throw usageError("Invalid value for option '--rows': " + e.getDescription());
    }
  }

  /** Returns the instances' configurations as environment variables for the TCK. */
  private Map<String, String> connectionSettings() {
    Map<String, String> environment = new HashMap<>();
    Set<String> backends = new HashSet<>();
    for (String name : instances) {
      Instance instance = find(name);
      if (!backends.add(instance.backend())) {
        throw usageError("Name at most one instance of " + instance.backend() + ".");
      }
      String prefix = VARIABLE_PREFIX + instance.backend().toUpperCase(Locale.ROOT) + "_";
      instance.settings().forEach((key, value) -> environment.put(prefix + key, value));
    }
    return environment;
  }

  private record Instance(String backend, Map<String, String> settings) {}

  private Instance find(String name) {
    BackendBundles bundles = require(bundleService, PLUGIN_MANAGER);
    for (String backend : BACKENDS) {
      Optional<Map<String, String>> settings =
          bundles.find(backend).flatMap(bundle -> bundles.settings(bundle, name));
      if (settings.isPresent()) {
        return new Instance(backend, settings.get());
      }
    }
    throw CommandException.failed(
        "There is no PostgreSQL, MongoDB or Cassandra instance '%s'. Omit INSTANCE to test only SQLite."
            .formatted(name));
  }
}
