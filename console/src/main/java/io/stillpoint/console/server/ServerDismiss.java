package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Servers;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a server that has stopped without shutting down. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("server:dismiss")
@NeedsNoGrant
@Command(
    header = "Removes a server that has stopped reporting.",
    description =
        "Ends its warning and any wait for it. If it returns, it joins again and catches up.",
    footer = "  server:dismiss b05e81d4")
public final class ServerDismiss extends ShellCommand {
  @Reference volatile Optional<Servers> serverService;

  @Parameters(paramLabel = "ID", description = "The server's ID, as server:list shows it.")
  String id;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(
        require(serverService).dismiss(id),
        server -> "Dismissed server %s on %s.".formatted(server.id(), server.host()));
  }
}
