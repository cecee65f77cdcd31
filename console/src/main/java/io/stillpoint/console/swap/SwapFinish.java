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
import picocli.CommandLine.Option;

/** Completes swaps by deleting their old copies. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("swap:finish")
@NeedsNoGrant
@Command(
    header = "Ends a swap after cutover and deletes the old copy.",
    description = "The table stays where it is. After this, swap:back is no longer possible.")
public final class SwapFinish extends SwapControlCommand {
  @Option(
      names = "--force",
      description =
          "Delete the old copy even if the backend cannot confirm that the new one is durable.")
  boolean force;

  @Override
  List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames) {
    return swaps.finish(accountId, tableNames, force);
  }
}
