package io.stillpoint.console.migration;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.migration.admin.Migrations;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes the copies of unfinished migrations. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:abort")
@NeedsNoGrant
@Command(
    header = "Ends a migration and deletes its copy.",
    description = "The source is not changed.",
    footer = "  migration:abort Orders")
public final class MigrationAbort extends MigrationCommand {
  @Reference volatile Optional<Migrations> migrationService;

  @Parameters(arity = "1..*", paramLabel = "TABLE", description = "The copies.")
  List<String> tables;

  @Override
  protected String execute() {
    tables.forEach(table -> require(migrationService).abort(account.id(), table));
    return output.render(tables, deleted -> "Deleted the copy of " + Formats.names(deleted) + ".");
  }
}
