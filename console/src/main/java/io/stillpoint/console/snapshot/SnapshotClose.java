package io.stillpoint.console.snapshot;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Snapshots;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Closes an open snapshot. */
@Command(
    name = "snapshot:close",
    header = "Closes a snapshot, canceling the export that reads it.",
    footer = "  snapshot:close 3")
public final class SnapshotClose extends ShellCommand {
  @Parameters(paramLabel = "ID", description = "A snapshot ID from snapshot:list.")
  long id;

  @Override
  protected String execute(Shell shell) {
    shell.service(Snapshots.class).close(id);
    return "Closed snapshot " + id + ".";
  }
}
