package io.stillpoint.console.server;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Servers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves the metadata store. */
@Command(
    name = "home:move",
    header = "Moves the metadata store to another instance.",
    description =
        "Item requests continue, and tables stay where they are. No other server may be running.",
    footer = "  home:move --to main")
public final class HomeMove extends ShellCommand {
  @Option(names = "--to", required = true, paramLabel = "INSTANCE", description = "The new home.")
  String target;

  @Override
  protected String execute(Shell shell) {
    shell.service(Servers.class).moveHome(target);
    return "The metadata store is on '%1$s'. Set home=%1$s in etc/stillpoint.cfg on every server."
        .formatted(target);
  }
}
