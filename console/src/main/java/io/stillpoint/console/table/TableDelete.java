package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a table, once the operator has confirmed it. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:delete")
@Command(
    header = "Permanently deletes a table and its items.",
    description = "Needs --yes. A table with deletion protection is refused.",
    footer = "  table:delete Music --yes")
public final class TableDelete extends ItemCommand {
  @Parameters(paramLabel = "TABLE", description = "The table to delete.")
  String table;

  @Option(names = "--yes", description = "Delete the table. This cannot be undone.")
  boolean confirmed;

  @Override
  protected String execute() {
    if (!confirmed) {
      throw CommandException.failed(
          "Nothing was changed. Add --yes to delete '" + table + "' and all its items.");
    }
    require(itemService).deleteTable(sender(), table);
    return "Deleting the table '" + table + "'.";
  }
}
