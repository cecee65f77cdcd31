package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Servers;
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
        "Item requests continue, and tables stay where they are. No other server may be running.",
    footer = "  home:move --to main")
public final class HomeMove extends ShellCommand {
  @Reference volatile Optional<Servers> serverService;

  @Option(names = "--to", required = true, paramLabel = "INSTANCE", description = "The new home.")
  String target = "";

  @Override
  protected String execute() {
    require(serverService).moveHome(target);
    return "The metadata store is on '%1$s'. Set home=%1$s in etc/stillpoint.cfg on every server."
        .formatted(target);
  }
}
