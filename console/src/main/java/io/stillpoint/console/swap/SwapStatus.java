package io.stillpoint.console.swap;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the state of swaps, optionally waiting for one to settle. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("swap:status")
@Command(
    header = "Shows open swaps and those that ended in the last day.",
    description = {
      "States:",
      "  moving     The table is being copied to the other instance.",
      "  cut over   The table has moved. Its old copy is kept for swap:back.",
      "  aborting   The move is being canceled.",
      "  finishing  The old copy is being deleted.",
      "  ended      Only the serving instance has the table.",
      "CHANGED SINCE CUTOVER counts the keys under which the old copy is out of date."
    },
    footer = {"  swap:status", "  swap:status Music --wait"})
public final class SwapStatus extends ReadOnlyCommand {
  @Reference volatile Optional<Swaps> swapService;

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "Show only this table's swap.")
  @Nullable String table;

  @Option(names = "--wait", description = "Show the progress until the swap cuts over or ends.")
  boolean follow;

  @Mixin AccountOption account;
  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    if (follow && table == null) {
      throw usageError("--wait requires a TABLE.");
    }
    Swaps swaps = require(swapService);
    Predicate<SwapSummary> keepWaiting = swap -> follow && SwapFormatter.showProgress(swap);
    List<SwapSummary> result =
        table == null ? swaps.list() : List.of(swaps.await(account.id(), table, keepWaiting));
    return output.render(result, SwapFormatter::formatSwaps);
  }
}
