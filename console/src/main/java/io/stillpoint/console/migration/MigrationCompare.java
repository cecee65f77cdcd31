package io.stillpoint.console.migration;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.migration.admin.Migrations;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Compares copies with their sources. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("migration:compare")
@NeedsNoGrant
@Command(
    header = "Compares a copy with its source, and repairs what differs.",
    description =
        "The source can be written meanwhile. Run this before the final pause, or else migration:finish will. The comparison continues if the shell closes.",
    footer = "  migration:compare Orders")
public final class MigrationCompare extends ComparisonCommand {
  @Override
  void start(Migrations migrations, String table) {
    migrations.compare(account.id(), table);
  }
}
