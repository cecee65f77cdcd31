package io.stillpoint.console.snapshot;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Snapshots;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Closes an open snapshot. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("snapshot:close")
@NeedsNoGrant
@Command(
    header = "Closes a snapshot, canceling its export or backup.",
    footer = "  snapshot:close 3")
public final class SnapshotClose extends ShellCommand {
  @Reference volatile Optional<Snapshots> snapshotService;

  @Parameters(paramLabel = "ID", description = "A snapshot ID from snapshot:list.")
  long id;

  @Override
  protected String execute() {
    require(snapshotService).close(id);
    return "Closed snapshot " + id + ".";
  }
}
