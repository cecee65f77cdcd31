package io.stillpoint.console.backup;

import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Backups;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Rebuilds the list of backups from the store. */
@Command(
    name = "backup:sync",
    header = "Rebuilds the list of backups from the backup store.",
    description =
        "Use it after copying backups into the store or removing them. It changes no files.",
    footer = "  backup:sync")
public final class BackupSync extends ShellCommand {
  @Mixin OutputFormat output;

  @Override
  protected String execute(Shell shell) {
    return output.render(
        shell.service(Backups.class).sync(),
        result ->
            "Added "
                + Formats.count(result.added(), "backup")
                + " and removed "
                + result.removed()
                + "."
                + result.problems().stream()
                    .map(problem -> "\nSkipped: " + problem)
                    .collect(Collectors.joining()));
  }
}
