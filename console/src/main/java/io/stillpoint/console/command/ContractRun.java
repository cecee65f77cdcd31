package io.stillpoint.console.command;

import io.stillpoint.console.contract.TckRunner;
import io.stillpoint.plugins.BackendBundles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.apache.felix.service.command.annotations.GogoCommand;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** {@code contract:run}. */
@Component(service = Command.class)
@GogoCommand(scope = "contract", function = "run")
public final class ContractRun extends ShellCommand {
  private static final Usage USAGE =
      new Usage(
          "contract:run",
          "FOLDER [INSTANCE] [--rows REGEX]",
          "Shows whether the coordination contract holds on this machine: runs the evidence matrix"
              + " beside the server, on files and databases of its own, and writes matrix.tsv and"
              + " matrix.md to a new folder. INSTANCE: also on the database server of a PostgreSQL"
              + " instance, whose role must be allowed to create databases; they are removed at the"
              + " end. --rows: only the rows whose title it finds. Takes minutes and both"
              + " processors.",
          List.of("contract:run /srv/contract", "contract:run /srv/contract main --rows COORD-2/"));

  private static final String POSTGRES = "postgres";

  private final BackendBundles bundles;
  private final TckRunner kit;

  @Activate
  public ContractRun(@Reference BackendBundles bundles, @Reference TckRunner kit) {
    super(USAGE, true);
    this.bundles = bundles;
    this.kit = kit;
  }

  /** The command's words; not as strings, for that is what every command has under this name. */
  public String run(CharSequence... words) {
    return run(List.of(words).stream().map(CharSequence::toString).toArray(String[]::new));
  }

  @Override
  String answer(Arguments arguments) {
    Path folder = Path.of(arguments.operand(0));
    String rows = arguments.option("--rows", "");
    requirePattern(rows);
    if (!folder.isAbsolute()) {
      throw CommandException.usage(usage(), "FOLDER is a path from the server's root, /…");
    }
    // The session's, so that progress is apart from the result; Gogo sets it for each thread.
    PrintStream err = System.err;
    TckRunner.Result result;
    try {
      result =
          kit.run(
              folder,
              rows,
              arguments.operandCount() > 1 ? settings(arguments.operand(1)) : Map.of(),
              line -> {
                err.println(line);
                return !err.checkError();
              });
    } catch (FileAlreadyExistsException e) {
      throw CommandException.failed(folder + " is there already; name a new folder.");
    } catch (IOException e) {
      throw CommandException.failed("The contract kit cannot run: " + e.getMessage() + ".");
    }
    if (!result.passed()) {
      throw CommandException.failed(result.summary());
    }
    return result.summary();
  }

  private void requirePattern(String rows) {
    try {
      Pattern.compile(rows);
    } catch (PatternSyntaxException e) {
      throw CommandException.usage(usage(), "--rows: " + e.getDescription() + ".");
    }
  }

  /** How the kit reaches the instance's database server. */
  private Map<String, String> settings(String instance) {
    Map<String, String> configured =
        bundles
            .settings(BackendStart.find(bundles, POSTGRES), instance)
            .orElseThrow(
                () ->
                    CommandException.failed(
                        "There is no PostgreSQL instance '"
                            + instance
                            + "'. The rows on SQLite need no instance."));
    Map<String, String> settings = new HashMap<>();
    settings.put("STILLPOINT_CONTRACT_host", "localhost");
    configured.forEach((key, value) -> settings.put("STILLPOINT_CONTRACT_" + key, value));
    return settings;
  }
}
