package io.stillpoint.console.contract;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.BackendBundles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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
    footer = {"  contract:run /srv/contract", "  contract:run /srv/contract main --rows COORD-2/"})
public final class ContractRun extends ShellCommand {
  private static final String VARIABLE_PREFIX = "STILLPOINT_CONTRACT_";

  @Reference TckRunner runner;
  @Reference volatile Optional<BackendBundles> bundleService;

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "The path of a new folder for the report.")
  Path folder;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "INSTANCE",
      description =
          "Also test this PostgreSQL instance's database server. Its role needs CREATEDB.")
  @Nullable String instance;

  @Option(
      names = "--rows",
      paramLabel = "REGEX",
      description = "Run only the scenarios whose title contains a match.")
  Pattern rows = Pattern.compile("");

  @Override
  protected String execute() {
    if (!folder.isAbsolute()) {
      throw usageError("FOLDER must be an absolute path.");
    }
    Map<String, String> environment = instance == null ? Map.of() : connectionSettings(instance);
    try {
      TckRunner.Result result =
          runner.run(folder, rows.pattern(), environment, ProgressReporter::printToSession);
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

  /** Returns the instance's configuration as environment variables for the TCK. */
  private Map<String, String> connectionSettings(String instance) {
    BackendBundles bundles = require(bundleService, PLUGIN_MANAGER);
    Map<String, String> configuration =
        bundles
            .settings(Instances.requireBundle(bundles, "postgres"), instance)
            .orElseThrow(
                () ->
                    CommandException.failed(
                        "There is no PostgreSQL instance '"
                            + instance
                            + "'. Omit INSTANCE to test only SQLite."));
    Map<String, String> environment = new HashMap<>(Map.of(VARIABLE_PREFIX + "host", "localhost"));
    configuration.forEach((key, value) -> environment.put(VARIABLE_PREFIX + key, value));
    return environment;
  }
}
