package io.stillpoint.console.backup;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Backups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a backup. */
@Command(
    name = "backup:delete",
    header = "Deletes a backup and its files.",
    footer = "  backup:delete before-upgrade")
public final class BackupDelete extends ShellCommand {
  @Parameters(paramLabel = "BACKUP", description = "The backup's ID, ARN or unique name.")
  String backup;

  @Override
  protected String execute(Shell shell) {
    shell.service(Backups.class).delete(backup);
    return "Deleting backup '" + backup + "'.";
  }
}
