package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Poller;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Requests an immediate reconciliation pass. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("poller:wake")
@NeedsNoGrant
@Command(header = "Checks for pending background work now.", footer = "  poller:wake")
public final class PollerWake extends ShellCommand {
  @Reference volatile Optional<Poller> pollerService;

  @Override
  protected String execute() {
    require(pollerService).wake();
    return "Requested a check. Run poller:status to see the result.";
  }
}
