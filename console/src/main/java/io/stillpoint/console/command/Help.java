package io.stillpoint.console.command;

import io.stillpoint.console.output.TextTable;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists the commands or prints the usage of one. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("help")
@Command(header = "Lists the commands, or explains one.", footer = "  help table:list")
public final class Help extends ReadOnlyCommand {
  @Reference Shell shell;

  @Parameters(arity = "0..1", paramLabel = "COMMAND", description = "The command to explain.")
  @Nullable String command;

  @Override
  protected String execute() {
    if (command != null) {
      return shell.executeAs(invoker(), command, "--help");
    }
    TextTable table = new TextTable("COMMAND", "DESCRIPTION");
    for (String name : shell.visibleCommandNames()) {
      CommandLine.Help usage = shell.withParser(name, CommandLine::getHelp);
      table.row(shortSynopsis(usage), usage.header());
    }
    return table + "\n\nRun COMMAND --help for options and examples, or 'exit' to leave the shell.";
  }

  /** Omits optional options, which would make the list wider than a terminal. */
  private static String shortSynopsis(CommandLine.Help usage) {
    return usage.synopsis(0).replaceAll("\\s+\\[--[^]]*](\\.{3})?", "").replaceAll("\\s+", " ");
  }
}
