package io.stillpoint.console.migration;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.migration.admin.Migrations;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Reference;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of commands that start a comparison for each table and follow it. */
abstract class ComparisonCommand extends MigrationCommand {
  @Reference volatile Optional<Migrations> migrationService;

  @Parameters(arity = "1..*", paramLabel = "TABLE", description = "The copies.")
  List<String> tables;

  @Option(names = "--no-wait", description = "Return as soon as the comparison has started.")
  boolean noWait;

  /** Starts the comparison of one table. */
  abstract void start(Migrations migrations, String table);

  @Override
  protected final String execute() {
    Migrations migrations = require(migrationService);
    tables.forEach(table -> start(migrations, table));
    return render(
        tables.stream()
            .map(table ->
                noWait
                    ? migrations.find(account.id(), table)
                    : awaitFollowing(migrations, account.id(), table))
            .toList());
  }
}
