package io.stillpoint.console.migration;

import io.stillpoint.console.command.Shell;
import io.stillpoint.engine.admin.Migrations;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares copies with their sources. */
@Command(
    name = "migration:compare",
    header = "Compares a copy with its source, and repairs what differs.",
    description =
        "The source can be written meanwhile. Run this before the final pause, or else migration:finish will. The comparison continues if the shell closes.",
    footer = "  migration:compare Orders")
public class MigrationCompare extends MigrationCommand {
  @Parameters(arity = "1..*", paramLabel = "TABLE", description = "The copies.")
  List<String> tables;

  @Option(names = "--no-wait", description = "Return as soon as the comparison has started.")
  boolean noWait;

  void start(Migrations migrations, String table) {
    migrations.compare(account.id(), table);
  }

  @Override
  protected final String execute(Shell shell) {
    Migrations migrations = shell.service(Migrations.class);
    tables.forEach(table -> start(migrations, table));
    return render(
        tables.stream()
            .map(
                table ->
                    noWait
                        ? migrations.find(account.id(), table)
                        : awaitFollowing(migrations, account.id(), table))
            .toList());
  }
}
