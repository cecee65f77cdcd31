package io.stillpoint.console.role;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Revokes a role's temporary credentials. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("role:revoke-sessions")
@NeedsNoGrant
@Command(
    header = "Ends all current sessions of a role.",
    description = "Its keys keep working, and whoever it trusts can assume it again.",
    footer = "  role:revoke-sessions shop")
public final class RoleRevokeSessions extends RoleCommand {
  @Override
  protected String execute() {
    roles().revokeSessions(account, name);
    return "Revoked the sessions of the role '%s'. Servers that reach the metadata store follow within 10 s."
        .formatted(name);
  }
}
