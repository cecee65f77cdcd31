package io.stillpoint.console.role;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.NeedsNoGrant;
import io.stillpoint.console.command.ShellCommand;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;

/** Removes an issuer. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("issuer:remove")
@NeedsNoGrant
@Command(
    header = "Removes an issuer, and ends its sessions.",
    footer = "  issuer:remove https://kubernetes.default.svc")
public final class IssuerRemove extends IssuerCommand {
  @Override
  protected String execute() {
    roles().removeIssuer(account, url);
    return "Removed the issuer %s. Servers that reach the metadata store follow within 10 s."
        .formatted(url);
  }
}
