package io.stillpoint.console.backup;

import io.stillpoint.engine.admin.Backups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup to a new table. */
@Command(
    name = "backup:restore",
    header = "Restores a backup to a new table, on any backend.",
    footer = "  backup:restore before-upgrade MusicCopy --on pg")
public final class BackupRestore extends JobCommand {
  @Parameters(
      index = "0",
      paramLabel = "BACKUP",
      description = "The backup's ID, ARN or unique name.")
  String backup;

  @Parameters(
      index = "1",
      paramLabel = "NEW_TABLE",
      description = "The table to create in the backup's account.")
  String table;

  @Option(
      names = "--on",
      paramLabel = "INSTANCE",
      description = "The instance for the table (default: as for CreateTable).")
  String instance;

  @Override
  String start(Backups backups) {
    return backups.restore(backup, table, instance);
  }
}
