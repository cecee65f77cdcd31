package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Upgrades;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lets the servers write the formats of this version. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("upgrade:finalize")
@Command(
    header = "Ends an upgrade, and gives up the way back.",
    description =
        "The servers then write this version's formats, such as checksums, and earlier versions refuse to start. Requests continue. Without --yes, only shows whether that is possible.",
    footer = "  upgrade:finalize --yes")
public final class UpgradeFinalize extends ShellCommand {
  @Reference volatile Optional<Upgrades> upgradeService;

  @Option(names = "--yes", description = "Finalize the upgrade. This cannot be undone.")
  boolean confirmed;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    Upgrades upgrades = require(upgradeService);
    Upgrades.Status status = confirmed ? upgrades.finalizeUpgrade() : upgrades.status();
    if (!status.olderServers().isEmpty()) {
      throw CommandException.failed(
          "%s These servers cannot read format %d: %s. Upgrade or stop each. If its process has ended, run server:dismiss."
              .formatted(
                  status.isFinalized() ? "The upgrade is finalized." : "Nothing was changed.",
                  status.latestFormat(),
                  Formats.names(status.olderServers())));
    }
    return output.render(status, UpgradeFinalize::describe);
  }

  @Override
  protected boolean isReadOnly() {
    return !confirmed;
  }

  private static String describe(Upgrades.Status status) {
    return status.isFinalized()
        ? "The deployment writes format %d, the latest.".formatted(status.format())
        : "The deployment writes format %d, and every server can read format %d. Add --yes to finalize the upgrade. You cannot go back to an earlier version afterward."
            .formatted(status.format(), status.latestFormat());
  }
}
