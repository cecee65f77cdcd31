package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a backup. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:delete")
@Command(header = "Deletes a backup and its files.", footer = "  backup:delete before-upgrade")
public final class BackupDelete extends ShellCommand {
  @Reference volatile Optional<Backups> backupService;

  @Parameters(paramLabel = "BACKUP", description = "The backup's ID, ARN or unique name.")
  String backup;

  @Override
  protected String execute() {
    require(backupService).delete(backup);
    return "Deleting backup '" + backup + "'.";
  }
}
