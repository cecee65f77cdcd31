package io.stillpoint.console.role;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Deletes a role. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("role:delete")
@NeedsNoGrant
@Command(
    header = "Deletes a role permanently.",
    description =
        "Its keys and sessions lose all access, even if you create another role of this name.",
    footer = "  role:delete shop")
public final class RoleDelete extends RoleCommand {
  @Override
  protected String execute() {
    roles().deleteRole(account, name);
    return "Deleted the role '%s'. Servers that reach the metadata store follow within 10 s."
        .formatted(name);
  }
}
