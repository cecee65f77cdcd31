package io.stillpoint.console.swap;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Aborts swaps that have not reached cutover. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("swap:abort")
@NeedsNoGrant
@Command(
    header = "Cancels a swap before cutover.",
    description =
        "The table stays where it is and the partial copy is deleted. For a table that is moving back, only that move is canceled. Tables of the swap that have already cut over move back.")
public final class SwapAbort extends SwapControlCommand {
  @Override
  List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames) {
    return swaps.abort(accountId, tableNames);
  }
}
