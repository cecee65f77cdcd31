package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.Document;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.command.TableKey;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports local files into a new table. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:import")
@Command(
    header = "Creates a table from local JSON, CSV or Ion files.",
    description =
        "Reads plain JSON, DynamoDB JSON and the output of 'aws dynamodb scan', as well as files named *.csv or *.ion. Those named *.gz or *.zst are decompressed. An invalid line fails the whole import.",
    footer = {
      "  table:import Music /tmp/music.jsonl --key Artist:S,Title:S",
      "  table:import Music /tmp/export --definition /tmp/music-table.json"
    })
public final class TableImport extends JobCommand {
  @Parameters(index = "0", paramLabel = "NEW_TABLE", description = "The table to create.")
  String table;

  @Parameters(
      index = "1",
      paramLabel = "PATH",
      description = "The path of a file, a folder of files or an export.")
  Path path;

  @Option(names = "--key", paramLabel = "KEY", description = TableKey.DESCRIPTION)
  @Nullable String key;

  @Option(
      names = "--definition",
      paramLabel = "FILE",
      description = "A DescribeTable response or CreateTable request with the keys and indexes.")
  @Nullable Document definition;

  @Option(
      names = "--csv",
      description = "Read CSV with a header line, whatever the files are named.")
  boolean csv;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description =
          "The CSV delimiter (default: a comma, or else a semicolon, tab or | in the header).")
  Character delimiter = ',';

  @Option(
      names = "--on",
      paramLabel = "INSTANCE",
      description = "The instance for the table (default: as for CreateTable).")
  @Nullable String instance;

  @Mixin AccountOption account;

  @Override
  String start() {
    String tableJson = defineTable();
    return require(backupService)
        .importTable(
            new Backups.ImportRequest(
                account.id(),
                table,
                path,
                tableJson,
                csv || delimiter != ',' ? delimiter : null,
                instance));
  }

  private String defineTable() {
    if (key != null && definition == null) {
      return TableKey.toDefinition(key);
    } else if (definition != null && key == null) {
      return definition.text(invoker());
    }
    throw usageError("Specify either --key or --definition.");
  }
}
