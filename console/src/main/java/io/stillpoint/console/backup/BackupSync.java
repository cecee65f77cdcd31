package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Rebuilds the list of backups from the store. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:sync")
@NeedsNoGrant
@Command(
    header = "Rebuilds the list of backups from the backup store.",
    description =
        "Use it after copying backups into the store or removing them. It changes no files.",
    footer = "  backup:sync")
public final class BackupSync extends ShellCommand {
  @Reference volatile Optional<Backups> backupService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(backupService).sync(),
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
