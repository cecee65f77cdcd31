package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.Provider.ADMIN_LISTENER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Ends the web console's sessions and invalidates unused tokens. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("console:revoke")
@NeedsNoGrant
@Command(header = "Signs everyone out of this server's web console.", footer = "  console:revoke")
public final class ConsoleRevoke extends ShellCommand {
  @Reference volatile Optional<AdminListener> listenerService;

  @Override
  protected String execute() {
    return "Ended "
        + Formats.count(require(listenerService, ADMIN_LISTENER).sessions().revokeAll(), "session")
        + ".";
  }
}
