package io.stillpoint.console.table;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the tables of all accounts, giving the reason for each one that is unavailable. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:list")
@Command(
    header = "Lists the tables and the instance that holds each.",
    footer = "  table:list --json")
public final class TableList extends ReadOnlyCommand {
  @Reference volatile Optional<Tables> tableService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(tableService).list(), TableList::format);
  }

  private static String format(List<TableSummary> tables) {
    TextTable text =
        new TextTable("NAME", "INSTANCE", "STATUS", "#INDEXES", "#ITEMS", "#SIZE", "PROBLEM");
    boolean singleAccount = tables.stream().map(TableSummary::account).distinct().count() == 1;
    for (TableSummary table : tables) {
      text.row(
          singleAccount ? table.name() : table.account() + "/" + table.name(),
          table.instance(),
          table.status().name(),
          Formats.count(table.indexes()),
          Formats.count(table.items()),
          Formats.bytes(table.bytes()),
          table.problem().orElse(""));
    }
    return tables.isEmpty() ? "No tables yet." : text.toString();
  }
}
