package io.stillpoint.console.command;

import io.stillpoint.console.output.TextTable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the commands or prints the usage of one. */
@Command(
    name = "help",
    header = "Lists the commands, or explains one.",
    footer = "  help table:list")
public final class Help extends ReadOnlyCommand {
  @Parameters(arity = "0..1", paramLabel = "COMMAND", description = "The command to explain.")
  String command;

  @Override
  protected String execute(Shell shell) {
    if (command != null) {
      return shell.execute(command, "--help");
    }
    TextTable table = new TextTable("COMMAND", "DESCRIPTION");
    for (String name : shell.visibleCommandNames()) {
      CommandLine.Help usage = shell.parser(name).getHelp();
      table.row(shortSynopsis(usage), usage.header());
    }
    return table + "\n\nRun COMMAND --help for options and examples, or 'exit' to leave the shell.";
  }

  /** Omits optional options, which would make the list wider than a terminal. */
  private static String shortSynopsis(CommandLine.Help usage) {
    return usage.synopsis(0).replaceAll("\\s+\\[--[^]]*]", "").replaceAll("\\s+", " ");
  }
}
