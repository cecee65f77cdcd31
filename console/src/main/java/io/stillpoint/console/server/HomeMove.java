package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Services;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves the metadata store. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("home:move")
@Command(
    header = "Moves the metadata store to another instance.",
    description =
        "Item requests continue, and tables stay where they are. No other server may be running. Writes home= and the instance's connection to etc/.",
    footer = "  home:move --to main")
public final class HomeMove extends ShellCommand {
  @Reference volatile Optional<Servers> serverService;
  @Reference volatile Optional<SharedConfiguration> configurationService;
  @Reference volatile Optional<Jobs> jobService;

  @Option(names = "--to", required = true, paramLabel = "INSTANCE", description = "The new home.")
  String target = "";

  @Override
  protected String execute() {
    require(serverService).moveHome(target);
    String moved = "The metadata store is on '" + target + "'. ";
    Optional<String> rollout;
    try {
      rollout = require(configurationService, Services.Provider.PLUGIN_MANAGER).adoptHome(target);
    } catch (AdminException e) {
      throw CommandException.failed(moved + e.getMessage() + " Then repeat this command.");
    }
    if (rollout.isEmpty()) {
      return moved + "Point home= or --database to it on any other servers.";
    }
    var _ = new RolloutOption().follow(require(jobService), rollout.get());
    return moved
        + "Each server now owns its connection, in --database or else in a file that it writes to etc/.";
  }
}
