package io.stillpoint.console.command;

import io.stillpoint.console.output.TextTable;
import java.util.List;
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
@Command(
    header = "Lists the commands, or explains one.",
    footer = {"  help table:list", "  help swap"})
public final class Help extends ReadOnlyCommand {
  /** The commands that lead the list, in this order. */
  private static final List<String> EVERYDAY =
      List.of(
          "health:check",
          "server:list",
          "backend:list",
          "table:list",
          "table:describe",
          "partiql:run",
          "top",
          "job:list",
          "backup:create",
          "backup:list",
          "backup:restore",
          "key:create",
          "key:revoke",
          "setting:list",
          "setting:set");

  @Reference Shell shell;

  @Parameters(
      arity = "0..1",
      paramLabel = "COMMAND",
      description = "The command to explain, or a group to list, such as swap.")
  @Nullable String command;

  @Override
  protected String execute() {
    if (command != null && shell.hasCommand(command)) {
      return shell.executeAs(invoker(), command, "--help");
    }
    List<String> all = shell.visibleCommandNames();
    if (command != null) {
      List<String> group = CommandNames.inGroup(command.replaceFirst(":$", ""), all);
      if (group.isEmpty()) {
        throw shell.unknownCommand(command);
      }
      return list("COMMAND", group) + "\n\nRun COMMAND --help for options and examples.";
    }
    List<String> everyday = EVERYDAY.stream().filter(all::contains).toList();
    List<String> others = all.stream().filter(name -> !EVERYDAY.contains(name)).toList();
    return TextTable.join(list("EVERYDAY COMMANDS", everyday), list("OTHER COMMANDS", others))
        + "\n\nRun COMMAND --help for options and examples, or 'exit' to leave the shell.";
  }

  private TextTable list(String heading, List<String> names) {
    TextTable table = new TextTable(heading, "DESCRIPTION");
    for (String name : names) {
      CommandLine.Help usage = shell.withParser(name, CommandLine::getHelp);
      table.row(shortSynopsis(usage), usage.header());
    }
    return table;
  }

  /** Omits optional options, which would make the list wider than a terminal. */
  private static String shortSynopsis(CommandLine.Help usage) {
    return usage.synopsis(0).replaceAll("\\s+\\[--[^]]*](\\.{3})?", "").replaceAll("\\s+", " ");
  }
}
