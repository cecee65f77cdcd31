package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes a backup, or the saved state of a lost deployment. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:delete")
@NeedsNoGrant
@Command(header = "Deletes a backup and its files.", footer = "  backup:delete before-upgrade")
public final class BackupDelete extends ShellCommand {
  @Reference volatile Optional<Backups> backupService;

  @Parameters(paramLabel = "BACKUP", description = "The backup's ID, ARN or unique name.")
  String backup;

  @Option(
      names = "--deployment",
      description =
          "BACKUP is the ID of a deployment that is gone for good. Deletes its saved table settings"
              + " and access keys, and lets its archives expire.")
  boolean deployment;

  @Override
  protected String execute() {
    if (deployment) {
      require(backupService).deleteDeployment(backup);
      return "Deleted the saved state of the deployment " + backup + ".";
    }
    require(backupService).delete(backup);
    return "Deleting backup '" + backup + "'.";
  }
}
