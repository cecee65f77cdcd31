package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.JobSummary;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Backs up a table. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:create")
@NeedsNoGrant
@Command(
    header = "Backs up a table to the backup store.",
    footer = {"  backup:create Music", "  backup:create Music --name before-upgrade --rate 5000"})
public final class BackupCreate extends JobCommand {
  @Parameters(paramLabel = "TABLE", description = "The table to back up.")
  String table;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The backup's name (default: the table's name).")
  @Nullable String name;

  @Option(names = "--rate", paramLabel = "N", description = "Read at most N items per second.")
  long rate;

  @Mixin AccountOption account;

  @Override
  String start() {
    return require(backupService).create(account.id(), table, name == null ? table : name, rate);
  }

  @Override
  String describe(Backups backups, JobSummary job) {
    return BackupList.format(
        backups.list().stream().filter(backup -> backup.id().equals(job.id())).toList());
  }
}
