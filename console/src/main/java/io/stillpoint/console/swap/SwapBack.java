package io.stillpoint.console.swap;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Reverses the cutover of swaps. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("swap:back")
@Command(
    header = "Moves a table back after cutover.",
    description =
        "Catches up the old copy with the writes made since cutover, then cuts over to it.")
public final class SwapBack extends SwapControlCommand {
  @Override
  List<SwapSummary> apply(Swaps swaps, String accountId, List<String> tableNames) {
    return swaps.back(accountId, tableNames);
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.MOVE_TABLES);
  }
}
