package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.Provider.ADMIN_LISTENER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Permission;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints a token with which the shell's user can sign in to the web console. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("console:token")
@Command(
    header = "Creates a sign-in token for the web console.",
    description =
        "The token works once, on this server, within 5 minutes. The session lasts 8 hours.",
    footer = "  console:token")
public final class ConsoleToken extends ShellCommand {
  @Reference volatile Optional<AdminListener> listenerService;

  @Mixin OutputFormat output;

  record Issued(String url, String token) {}

  @Override
  protected String execute() {
    AdminListener listener = require(listenerService, ADMIN_LISTENER);
    return output.render(
        new Issued(listener.address(), listener.sessions().issueToken(invoker().actor().user())),
        issued ->
            "Open %s and sign in with this token within %d minutes:\n\n  %s"
                .formatted(issued.url(), Sessions.TOKEN_LIFETIME.toMinutes(), issued.token()));
  }

  /** Its session has every grant. */
  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.SERVER_SHELL);
  }
}
