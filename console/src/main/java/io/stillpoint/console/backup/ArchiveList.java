package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists the archives for point-in-time recovery. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("archive:list")
@Command(
    header = "Lists the times to which tables can be restored.",
    description = "Reads the backup store, so it includes the archives of deleted and lost tables.",
    footer = {"  archive:list", "  archive:list Music --json"})
public final class ArchiveList extends ReadOnlyCommand {
  @Reference volatile Optional<DisasterRecovery> disasterRecoveryService;
  @Reference volatile Optional<SharedConfiguration> configurationService;

  @Parameters(
      arity = "0..1",
      paramLabel = "TABLE",
      description = "Show only this table's archives.")
  @Nullable String table;

  @Mixin SourceOption source;
  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    SourceStore from = source.resolve(invoker(), configurationService);
    return output.render(
        require(disasterRecoveryService).archives(from).stream()
            .filter(archive ->
                table == null
                    || List.of(
                            archive.table(),
                            archive.account() + "/" + archive.table(),
                            archive.id())
                        .contains(table))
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
          row.problem().orElse(""));
    }
    return archives.isEmpty() ? "No archives." : text.toString();
  }
}
