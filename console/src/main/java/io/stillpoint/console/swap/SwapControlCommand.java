package io.stillpoint.console.swap;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Reference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of commands that change the state of existing swaps, selected by table or group. */
@Command(footer = {"  ${COMMAND-NAME} Music", "  ${COMMAND-NAME} --group shop"})
abstract class SwapControlCommand extends ShellCommand {
  @Reference volatile Optional<Swaps> swapService;

  @Parameters(
      paramLabel = "TABLE",
      description = "The tables to act on, each with all other tables of its swap.")
  List<String> tables;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Act on the tables of group.GROUP in etc/stillpoint.cfg.")
  @Nullable String group;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  /** Requests the state change and returns the affected swaps. */
  abstract List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames);

  @Override
  protected final String execute() {
    if ((tables == null) == (group == null)) {
      throw usageError("Specify either TABLE or --group.");
    }
    Swaps swaps = require(swapService);
    List<String> selected = group == null ? tables : swaps.group(account.id(), group);
    return output.render(apply(swaps, account.id(), selected), SwapFormatter::formatSwaps);
  }
}
