package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Gives up a change log that has stopped at a damaged record. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("table:discard-log")
@Command(
    header = "Deletes a table's change log, such as a damaged one.",
    description =
        "First disable the table's stream and point-in-time recovery, and afterward enable them again. The items stay. Its stream records are lost, and disabling recovery ends the restores to earlier times.",
    footer = "  table:discard-log Music")
public final class TableDiscardLog extends ShellCommand {
  @Reference volatile Optional<TableVerifier> verifierService;

  @Parameters(paramLabel = "TABLE", description = "The table whose log to delete.")
  String table;

  @Mixin AccountOption account;

  @Override
  protected String execute() {
    require(verifierService).discardChangeLog(account.id(), table);
    return "Deleted the change log of '" + table + "'.";
  }
}
