package io.stillpoint.console.web;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import picocli.CommandLine.Command;

/** Ends the web console's sessions and invalidates unused tokens. */
@Command(
    name = "console:revoke",
    header = "Signs everyone out of this server's web console.",
    footer = "  console:revoke")
public final class ConsoleRevoke extends ShellCommand {
  @Override
  protected String execute(Shell shell) {
    return "Ended "
        + Formats.count(shell.service(AdminListener.class).sessions().revokeAll(), "session")
        + ".";
  }
}
