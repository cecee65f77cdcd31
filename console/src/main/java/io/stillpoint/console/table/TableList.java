package io.stillpoint.console.table;

import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the tables of all accounts, giving the reason for each one that is unavailable. */
@Command(
    name = "table:list",
    header = "Lists the tables and the instance that holds each.",
    footer = "  table:list --json")
public final class TableList extends ReadOnlyCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(shell.service(Tables.class).list(), TableList::format);
  }

  private static String format(List<TableSummary> tables) {
    TextTable text =
        new TextTable("NAME", "INSTANCE", "STATUS", "#INDEXES", "#ITEMS", "#SIZE", "PROBLEM");
    boolean singleAccount = tables.stream().map(TableSummary::account).distinct().count() == 1;
    for (TableSummary table : tables) {
      text.row(
          singleAccount ? table.name() : table.account() + "/" + table.name(),
          table.instance(),
          table.status(),
          Formats.count(table.indexes()),
          Formats.count(table.items()),
          Formats.bytes(table.bytes()),
          table.problem());
    }
    return tables.isEmpty() ? "No tables yet." : text.toString();
  }
}
