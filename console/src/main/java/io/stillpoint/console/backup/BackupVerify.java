package io.stillpoint.console.backup;

import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.BackupSummary;
import io.stillpoint.engine.admin.Backups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks a backup without restoring it. */
@Command(
    name = "backup:verify",
    header = "Reads a whole backup and checks its checksums and items.",
    footer = "  backup:verify before-upgrade")
public final class BackupVerify extends ReadOnlyCommand {
  @Parameters(paramLabel = "BACKUP", description = "The backup's ID, ARN or unique name.")
  String backup;

  @Override
  protected String execute(Shell shell) {
    Backups backups = shell.service(Backups.class);
    ProgressReporter reporter = new ProgressReporter(System.err, "Reading the backup.");
    BackupSummary verified =
        reporter.run(
            "stillpoint-verify",
            () ->
                backups.verify(
                    backup,
                    progress ->
                        reporter.update(
                            () ->
                                Formats.count(progress.done(), "item")
                                    + reporter.timeLeft(progress.done(), progress.total()))));
    return "Backup "
        + verified.id()
        + " of '"
        + verified.table()
        + "' is intact: "
        + Formats.count(verified.items(), "item")
        + ".";
  }
}
