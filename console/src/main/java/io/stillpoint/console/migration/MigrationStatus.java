package io.stillpoint.console.migration;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.migration.admin.Migrations;
import io.stillpoint.migration.admin.Migrations.Summary;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows migrations, optionally waiting until they follow their sources. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:status")
@Command(
    header = "Shows open migrations and those that finished in the last day.",
    description =
        "The copy has every change that is older than LAG. A stopped migration has missed changes, and needs migration:resync.",
    footer = {"  migration:status", "  migration:status Orders --wait"})
public final class MigrationStatus extends MigrationCommand {
  @Reference volatile Optional<Migrations> migrationService;

  @Parameters(paramLabel = "TABLE", description = "Show only these tables' migrations.")
  List<String> tables;

  @Option(
      names = "--wait",
      description = "Print progress until the copy is complete and following. Fail if it stops.")
  boolean follow;

  @Override
  protected String execute() {
    Migrations migrations = require(migrationService);
    List<Summary> selected =
        tables == null
            ? migrations.list().stream().filter(each -> account.covers(each.account())).toList()
            : tables.stream().map(table -> migrations.find(account.id(), table)).toList();
    return render(
        follow
            ? selected.stream()
                .map(each -> awaitFollowing(migrations, each.account(), each.table()))
                .toList()
            : selected);
  }

  @Override
  protected boolean isReadOnly() {
    return true;
  }
}
