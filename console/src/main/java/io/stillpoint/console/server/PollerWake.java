package io.stillpoint.console.server;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Poller;
import picocli.CommandLine.Command;

/** Requests an immediate reconciliation pass. */
@Command(
    name = "poller:wake",
    header = "Checks for pending background work now.",
    footer = "  poller:wake")
public final class PollerWake extends ShellCommand {
  @Override
  protected String execute(Shell shell) {
    shell.service(Poller.class).wake();
    return "Requested a check. Run poller:status to see the result.";
  }
}
