package io.stillpoint.console.role;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.IssuerDefinition;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Replaces parts of an issuer. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("issuer:update")
@Command(
    header = "Replaces an issuer's keys or audiences.",
    description = "Current sessions continue. With --jwks-url or --discover, repeat any --ca.",
    footer = "  issuer:update https://kubernetes.default.svc --jwks jwks.json")
public final class IssuerUpdate extends IssuerCommand {
  @Mixin IssuerOptions options;

  @Override
  protected String execute() {
    UnaryOperator<IssuerDefinition> change = options.read(invoker());
    roles()
        .updateIssuer(
            account,
            url,
            old -> {
              IssuerDefinition changed = change.apply(old);
              if (options.hasSource()) {
                requireAllowedAddress(changed);
              }
              return changed;
            });
    return "Updated the issuer %s. Servers that reach the metadata store follow within 10 s."
        .formatted(url);
  }
}
