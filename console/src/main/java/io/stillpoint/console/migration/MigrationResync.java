package io.stillpoint.console.migration;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.migration.admin.Migrations;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Resumes migrations that have stopped at a gap. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:resync")
@NeedsNoGrant
@Command(
    header = "Resumes a stopped migration by comparing it with its source.",
    description =
        "The migration follows the source's current stream from now on, and the comparison repairs what it has missed.",
    footer = "  migration:resync Orders")
public final class MigrationResync extends ComparisonCommand {
  @Override
  void start(Migrations migrations, String table) {
    migrations.resynchronize(account.id(), table);
  }
}
