package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ProgressBar.Unit;
import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Checks a backup without restoring it. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:verify")
@Command(
    header = "Reads a whole backup and checks its checksums and items.",
    footer = "  backup:verify before-upgrade")
public final class BackupVerify extends ReadOnlyCommand {
  @Reference volatile Optional<Backups> backupService;

  @Parameters(paramLabel = "BACKUP", description = "The backup's ID, ARN or unique name.")
  String backup;

  @Override
  protected String execute() {
    Backups backups = require(backupService);
    ProgressReporter reporter =
        new ProgressReporter(System.err, "Reading the backup.", "Verifying", Unit.ITEMS);
    BackupSummary verified =
        reporter.run("stillpoint-verify", () -> backups.verify(backup, reporter::update));
    return "Backup "
        + verified.id()
        + " of '"
        + verified.table()
        + "' is intact: "
        + Formats.count(verified.items(), "item")
        + ".";
  }
}
