package io.stillpoint.console.contract;

import io.stillpoint.console.backend.Instances;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.plugins.BackendBundles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs the coordination matrix against scratch databases. */
@Command(
    name = "contract:run",
    header = "Runs metadata store crash tests on scratch databases.",
    description =
        "Runs concurrency and crash scenarios in a separate process against scratch databases, and writes matrix.tsv and matrix.md. A control scenario disables one safeguard and passes if the expected failure appears. A full run takes minutes and is CPU-intensive.",
    footer = {"  contract:run /srv/contract", "  contract:run /srv/contract main --rows COORD-2/"})
public final class ContractRun extends ShellCommand {
  private static final String VARIABLE_PREFIX = "STILLPOINT_CONTRACT_";

  @Parameters(
      index = "0",
      paramLabel = "FOLDER",
      description = "The absolute path of a new folder for the report.")
  Path folder;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "INSTANCE",
      description =
          "Also test this PostgreSQL instance's database server. Its role needs CREATEDB.")
  String instance;

  @Option(
      names = "--rows",
      paramLabel = "REGEX",
      description = "Run only the scenarios whose title contains a match.")
  Pattern rows = Pattern.compile("");

  @Override
  protected String execute(Shell shell) {
    if (!folder.isAbsolute()) {
      throw usageError("FOLDER must be an absolute path.");
    }
    Map<String, String> environment = instance == null ? Map.of() : connectionSettings(shell);
    try {
      TckRunner.Result result =
          shell
              .service(TckRunner.class)
              .run(folder, rows.pattern(), environment, ProgressReporter::printToSession);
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
  private Map<String, String> connectionSettings(Shell shell) {
    BackendBundles bundles = shell.service(BackendBundles.class);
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
