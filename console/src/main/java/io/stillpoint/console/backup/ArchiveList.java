package io.stillpoint.console.backup;

import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.DisasterRecovery;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the archives for point-in-time recovery. */
@Command(
    name = "archive:list",
    header = "Lists the times to which tables can be restored.",
    description = "Reads the backup store, so it includes the archives of deleted and lost tables.",
    footer = {"  archive:list", "  archive:list Music --json"})
public final class ArchiveList extends ReadOnlyCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "TABLE",
      description = "Show only this table's archives.")
  String table;

  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(
        shell.service(DisasterRecovery.class).archives().stream()
            .filter(archive -> table == null || archive.table().equals(table))
            .toList(),
        ArchiveList::format);
  }

  private static String format(List<DisasterRecovery.Archive> archives) {
    TextTable text = new TextTable("ACCOUNT", "TABLE", "EARLIEST", "LATEST", "ID", "PROBLEM");
    for (DisasterRecovery.Archive row : archives) {
      // With milliseconds, because a rounded time may not be restorable.
      text.row(
          row.account(),
          row.table(),
          Objects.toString(row.earliest(), ""),
          Objects.toString(row.latest(), ""),
          row.id(),
          row.problem());
    }
    return archives.isEmpty() ? "No archives." : text.toString();
  }
}
